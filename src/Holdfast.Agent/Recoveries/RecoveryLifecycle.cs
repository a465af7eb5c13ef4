using Holdfast.Agent.Operations;
using Holdfast.Agent.Resources;
using Holdfast.Agent.Resources.Disks;
using Holdfast.Agent.Resources.Recoveries;
using Holdfast.Agent.Resources.Services;
using Holdfast.Agent.Status;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Recoveries;

namespace Holdfast.Agent.Recoveries;

/// <summary>
/// Stops, resumes and discards recoveries. The only resource of a role is handled together with its role. In any
/// other role only the resource is, so that the disk with its state stays attached.
/// </summary>
internal sealed class RecoveryLifecycle(
    ClusterOperations cluster,
    StatusReport report,
    RecoveryNodes nodes,
    TimeProvider time
)
{
    private static readonly TimeSpan StopLimit = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    public async Task<string> StopAsync(RecoveryInfo recovery, CancellationToken cancellationToken)
    {
        await RequireUnusedAsync(recovery, cancellationToken);
        if (recovery.Role is null)
            await nodes.SendAsync(recovery, new RecoveryCommand.Shutdown(), cancellationToken);
        else if (Read(recovery) is { Role: { Resources.Length: 1 } role })
            await cluster.StopAsync(role.Name, cancellationToken);
        else
            await SetDesiredAsync(recovery, DesiredState.Offline, cancellationToken);
        return $"The recovery {recovery.Name} is stopping. {recovery.StopWarning()}".TrimEnd();
    }

    public async Task<string> ResumeAsync(RecoveryInfo recovery, CancellationToken cancellationToken)
    {
        if (recovery.Role is not null)
        {
            await SetDesiredAsync(recovery, DesiredState.Online, cancellationToken);
            await cluster.StartAsync(new RoleName(recovery.Role), cancellationToken);
        }

        return $"The recovery {recovery.Name} is {(recovery.Status is null ? "starting" : "running")}.";
    }

    /// <summary>The declaration is deleted last, so that an interrupted discard can be repeated.</summary>
    public async Task<string> DiscardAsync(
        RecoveryInfo recovery,
        DiscardRecoveryRequest request,
        CancellationToken cancellationToken
    )
    {
        if (!request.Force)
            RecoveryInfo.RequireNoInitiators(recovery.Name, recovery.Status?.Initiators);
        if (!request.DiscardChanges)
            RequireNothingToConfirm(recovery);
        if (recovery.Role is null)
        {
            var discard = new NodeDiscard(recovery.Id, request);
            return (await nodes.DiscardAsync(recovery.Node!, discard, cancellationToken)).Message;
        }

        var (role, summary, resource) = Read(recovery);
        var node = NodeWithState(role, summary, resource);
        if (await nodes.TryListAsync(node, cancellationToken) is null)
            throw Refused(recovery.Name, $"its state is on node {node}, which does not respond", "Start that node.");

        await StopAsync(recovery, cancellationToken);
        await WaitUntilStoppedAsync(recovery, cancellationToken);
        var deleted = await DeleteStateAsync(node, recovery, resource, request, cancellationToken);
        if (role.Resources.Length == 1)
        {
            await cluster.DeleteRoleAsync(role.Name, cancellationToken);
            return $"{deleted} Deleted role {role.Name}.";
        }

        // After a move, the state that was not found may be on the next owner.
        if (Read(recovery).Summary.Epoch != summary.Epoch)
            throw Refused(recovery.Name, $"role {role.Name} has moved meanwhile", "Repeat the command.");
        await cluster.UpdateRoleAsync(
            role.Name,
            spec => spec with { Resources = spec.Resources.RemoveAll(other => other.Name == resource.Name) },
            cancellationToken,
            byHand: true
        );
        return $"{deleted} Removed resource {resource.Name} from role {role.Name}.";
    }

    /// <summary>Refuses a mirror target that the next owner of the role would not have.</summary>
    /// <exception cref="HoldfastException"><c>mirror.target-not-shared</c>.</exception>
    public void RequireSharedTarget(RecoveryInfo recovery, string target)
    {
        if (recovery.Role is null)
            return;
        var (role, _, resource) = Read(recovery);
        RequireSharedTarget(role, resource, target);
    }

    internal static void RequireSharedTarget(RoleSpec role, ResourceSpec resource, string target)
    {
        // The recovery itself refuses a device that has no serial number or UUID.
        target = Path.GetFullPath(target);
        var isDevice =
            RoleDisks.IsWithin(target, "/dev")
            && !RoleDisks.IsWithin(target, "/dev/shm")
            && !target.StartsWith("/dev/loop", StringComparison.Ordinal);
        if (role.PossibleOwners.Length == 1 || isDevice || RoleDisks.Find(role, resource, target) is not null)
            return;
        throw new HoldfastException(
            ErrorKind.Conflict,
            "mirror.target-not-shared",
            $"{target} is not on a disk in the depends-on of {resource.Name}, so it would be lost in a failover.",
            "Choose a file on such a disk, or a shared device."
        );
    }

    /// <exception cref="HoldfastException"><c>recovery.has-changes</c> or <c>recovery.serves-disks</c>.</exception>
    internal static void RequireNothingToConfirm(RecoveryInfo recovery)
    {
        const string Hint = "To confirm, set discardChanges to true in the request.";
        if (recovery.MayHaveChanges)
        {
            var changes = recovery.Status?.ChangedBytes is null ? "any changes it has" : "its changes";
            var hint = recovery.HasMirror() ? $"{RecoveryInfo.UnfinishedMirror(recovery.Name)} {Hint}" : Hint;
            throw RecoveryInfo.Unconfirmed(recovery.Name, changes, recovery.DescribeUnsaved(), hint);
        }

        if (recovery.Status?.Disks?.Where(disk => !disk.HasOverlay).ToList() is not { Count: > 0 } disks)
            return;
        throw new HoldfastException(
            ErrorKind.Conflict,
            "recovery.serves-disks",
            $"The recovery {recovery.Name} serves {string.Join(", ", disks.Select(disk => disk.Path))}. "
                + "Discarding it keeps that data, but its clients lose access, and any overlays are deleted. "
                + "Nothing was changed.",
            Hint
        );
    }

    /// <summary>The mounts of a resource, and the units that the role stops with it.</summary>
    internal static NodeUsage UsageOf(RoleSpec role, ResourceSpec resource) =>
        new(
            [.. RecoveryResourceType.Of(resource)!.MountPointsOf(resource).Select(mount => mount.Path)],
            [
                .. role
                    .Resources.Where(other =>
                        Dependencies.Of(role, other).Append(other).Any(one => one.Name == resource.Name)
                    )
                    .Select(other => SystemdUnitOf(other) ?? $"{role.Name}/{other.Name}"),
            ]
        );

    private static string? SystemdUnitOf(ResourceSpec resource) =>
        resource.Type == ServiceResourceType.TypeName ? ServiceUnit.NameOf(resource.Text("service") ?? "") : null;

    /// <summary>The node on which the state can be deleted.</summary>
    /// <exception cref="HoldfastException"><c>recovery.discard-refused</c>.</exception>
    internal static string NodeWithState(RoleSpec role, RoleSummary summary, ResourceSpec resource)
    {
        var name = $"{role.Name}.{resource.Name}";
        if (role.Resources.FirstOrDefault(other => other.DependsOn.Contains(resource.Name)) is { } dependent)
            throw Refused(name, $"resource {dependent.Name} depends on it", "Remove that dependency first.");
        if (role is { Resources.Length: 1, PossibleOwners: [var only] })
            return only.Value;

        var isAttached = resource.DependsOn.All(dependency =>
            summary.Resources.Any(other => other.Name == dependency.Value && other.State == "online")
        );
        return summary.Owner is { } owner && isAttached
            ? owner
            : throw Refused(
                name,
                "its state may be on a disk that is not attached",
                $"Start the role first: holdfast role start {role.Name}"
            );
    }

    private static HoldfastException Refused(string name, string reason, string hint) =>
        new(
            ErrorKind.Conflict,
            "recovery.discard-refused",
            $"The recovery {name} cannot be discarded: {reason}.",
            hint
        );

    private (RoleSpec Role, RoleSummary Summary, ResourceSpec Resource) Read(RecoveryInfo recovery)
    {
        var (view, seen) = cluster.Situation();
        var name = new RoleName(recovery.Role!);
        var summary = report.Role(view, seen, name);
        var role = view.Roles[name].Value;
        var resource = role.Resources.FirstOrDefault(one => one.Name.Value == recovery.Resource)
            ?? throw new HoldfastException(ErrorKind.NotFound, "recovery.not-found", $"{recovery.Name} was removed.");
        return (role, summary, resource);
    }

    /// <summary>A role kills a restore that does not stop in time, and its users then get I/O errors.</summary>
    /// <exception cref="HoldfastException"><c>recovery.in-use</c>.</exception>
    private async Task RequireUnusedAsync(RecoveryInfo recovery, CancellationToken cancellationToken)
    {
        if (recovery is not { Kind: RecoveryKind.InstantRestore or RecoveryKind.Mount, Role: not null, Node: { } node })
            return;
        var mayServe =
            recovery.Status is not null
            || (
                recovery.State == RecoveryState.Unknown && await nodes.TryListAsync(node, cancellationToken) is not null
            );
        if (!mayServe)
            return;

        var (role, _, resource) = Read(recovery);
        var users = await nodes.FindUsersAsync(node, UsageOf(role, resource), cancellationToken);
        if (users is not [var first, ..])
            return;
        var user = first.ProcessId == 0 ? first.Program : $"process {first.ProcessId} ({first.Program})";
        var others = users.Length > 1 ? $" and {users.Length - 1} more" : "";
        throw new HoldfastException(
            ErrorKind.Conflict,
            "recovery.in-use",
            $"The recovery {recovery.Name} cannot stop: {first.Directory} on {node} is in use by "
                + $"{user}{others}. Nothing was changed.",
            $"Stop the programs that use it, then retry. To list them, run on {node}: fuser -vm {first.Directory}"
        );
    }

    private Task SetDesiredAsync(RecoveryInfo recovery, DesiredState desired, CancellationToken cancellationToken) =>
        cluster.UpdateResourceAsync(
            new RoleName(recovery.Role!),
            new ResourceName(recovery.Resource!),
            resource => resource with { Desired = desired },
            cancellationToken
        );

    private async Task WaitUntilStoppedAsync(RecoveryInfo recovery, CancellationToken cancellationToken)
    {
        var start = time.GetTimestamp();
        while (!IsStopped())
        {
            if (time.GetElapsedTime(start) >= StopLimit)
                throw Refused(recovery.Name, "it has not stopped yet", "Repeat the command when it has stopped.");
            await Task.Delay(PollInterval, time, cancellationToken);
        }

        bool IsStopped()
        {
            var (role, summary, _) = Read(recovery);
            return role.Resources.Length == 1
                ? summary.Owner is null
                : summary.Resources.Any(one => one.Name == recovery.Resource && one.State is "offline" or "failed");
        }
    }

    private async Task<string> DeleteStateAsync(
        string node,
        RecoveryInfo recovery,
        ResourceSpec resource,
        DiscardRecoveryRequest request,
        CancellationToken cancellationToken
    )
    {
        var discard = new NodeDiscard(
            recovery.StateDirectory,
            request,
            recovery.Name,
            recovery.Vault,
            resource.Text("password-file"),
            resource.Text("cacert"),
            recovery.Kind == RecoveryKind.Mount ? resource.Text("target") : null
        );
        try
        {
            return (await nodes.DiscardAsync(node, discard, cancellationToken)).Message;
        }
        catch (HoldfastException error)
            when (error.Code == "recovery.in-use" && recovery.State != RecoveryState.Stopped)
        {
            // A target that was starting had no status, so only its state directory has shown the reservation.
            await ResumeAsync(recovery, cancellationToken);
            throw;
        }
        catch (HoldfastException error) when (error.Code == "recovery.other-owner")
        {
            return error.Message;
        }
        catch (HoldfastException error) when (error.Code == "recovery.not-found")
        {
            return recovery.Kind == RecoveryKind.InstantRestore
                ? $"No restore is in progress in {recovery.StateDirectory} on {node}; its files are kept."
                : $"There was no state in {recovery.StateDirectory} on {node}.";
        }
    }
}
