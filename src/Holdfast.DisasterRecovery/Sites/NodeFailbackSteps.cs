using Holdfast.Agent.Resources.Disks;
using Holdfast.Blocks.Overlays;
using Holdfast.Blocks.VirtualMachines;
using Holdfast.Contracts;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Recoveries;
using Holdfast.DisasterRecovery.Storage;
using Holdfast.Linux.Iscsi;
using Holdfast.Protection.Machines;

namespace Holdfast.DisasterRecovery.Sites;

/// <summary>Moves a node from its virtual machine to a repaired machine's disk. It runs until the copy is in step.</summary>
internal sealed class NodeFailbackSteps(NodeFailback failback)
{
    private string Name => failback.Target.Name;

    private bool HasMoved => OverlayFiles.HasMoved(failback.Target.StateDirectory, disk: 0);

    private MovedDisk Moved => new(failback.Target.StateDirectory, disk: 0);

    /// <summary>Gathers the facts for <see cref="NodeFailbackPlanner"/>.</summary>
    public static async Task<RecoveryPlan> PlanAsync(
        DisasterRecoveryContext context,
        string node,
        IReadOnlyDictionary<string, string> options,
        CancellationToken cancellationToken
    )
    {
        if (options.Keys.FirstOrDefault(name => name is "volumes" or "device") is { } other)
            throw ScenarioErrors.InvalidOption(other, "does not apply to --node. Fail back the storage separately.");
        if (options.GetValueOrDefault("to") is not { } to || !(Path.IsPathRooted(to) || IscsiLun.Parse(to) is not null))
            throw ScenarioErrors.InvalidOption(
                "to",
                $"must name the node's disk, as an absolute path or {IscsiLun.Form}."
            );
        if (options.ContainsKey("chap-user") != options.ContainsKey("chap-secret-file"))
            throw ScenarioErrors.InvalidOption("chap-user", "needs chap-secret-file, and the other way round.");

        var appliance = await context.RequireApplianceAsync(cancellationToken);
        appliance.RequireOutside(to);
        var layout = (await context.RequireManifestAsync(cancellationToken)).Layout;
        var name = Guest.NameOf(layout.Id, node);
        var directory = Path.Join(appliance.Guests, name);
        if (layout.Nodes.All(one => one.Name != node) || !GuestHost.HasState(directory))
            throw ScenarioErrors.InvalidOption(
                "node",
                $"this appliance runs no node '{node}' of cluster {layout.Name}."
            );

        var target = new FailbackTarget(name, $"Node {node}", to, Guest.StateOf(directory))
        {
            ChapUser = options.GetValueOrDefault("chap-user"),
            SecretFile = options.TryGetValue("chap-secret-file", out var file) ? Path.GetFullPath(file) : null,
        };
        var failback = new NodeFailback(
            node,
            directory,
            target,
            OverlayFiles.BaseLength(target.StateDirectory, disk: 0),
            options.ContainsKey("overwrite")
        );
        var status = (
            await new NodeFailbackSteps(failback).MirrorOf(context).ReadAsync(cancellationToken)
        ).RequireRunning();
        var disk = await new RepairedDisk(target, context.Time).PeekAsync(cancellationToken);
        var cluster = await context.ConnectAsync(layout.Id, cancellationToken);
        return NodeFailbackPlanner.Plan(
            await DeclaredDisks.ReadAsync(cluster, layout, cancellationToken),
            failback,
            disk,
            status.Disks is [{ HasOverlay: false } moved] ? moved.Path : null,
            await ReadOriginalAsync(context, status.Snapshots, cancellationToken)
        );
    }

    public IReadOnlyList<ScenarioStep> All() =>
        [
            new("check", $"Check {failback.Target.Location} again", CheckAsync),
            new("copy", $"Copy node {failback.Node} to it while the node runs", CopyAsync),
            new("switch", $"Switch to the copy, and shut {failback.Node} down", SwitchAsync),
            new("clean-up", "Delete the appliance's copy", CleanUpAsync),
        ];

    public async Task<string> CancelAsync(DisasterRecoveryContext context, CancellationToken cancellationToken)
    {
        var roles = new ClusterRoles(InstantRecoveryMirror.AgentOf(context), context);
        if (HasMoved && !await roles.IsRunningAsync(Name, cancellationToken))
        {
            await roles.StopAsync([Name], cancellationToken);
            if (await WhyUnusableAsync(context, cancellationToken) is { } cause)
            {
                Moved.ReturnToOverlay();
                await roles.StartAsync([Name], cancellationToken);
                await new RepairedDisk(failback.Target, context.Time).DetachOrWarnAsync(
                    context.Warn,
                    cancellationToken
                );
                return $"{cause} Node {failback.Node} runs on the appliance again, without what it wrote after the "
                    + $"switch. Do not boot a machine from {failback.Target.Location}.";
            }
        }

        if (HasMoved)
            return $"Node {failback.Node} has moved to {failback.Target.Location}. Before you boot a machine from it, run 'holdfast recovery discard {Guest.RecoveryOf(Name)}'.";
        if (!GuestHost.HasState(failback.Directory))
            return $"Boot the repaired machine from {failback.Target.Location}.";
        await MirrorOf(context).CancelAsync(cancellationToken);
        await new RepairedDisk(failback.Target, context.Time).DetachOrWarnAsync(context.Warn, cancellationToken);
        return $"Node {failback.Node} stays on the appliance, and {failback.Target.Location} is not a usable copy.";
    }

    /// <summary>Reports a power cut once, so that resuming the failback accepts it.</summary>
    internal void RequireCleanShutdown()
    {
        var unclean = new UncleanShutdownMarker(failback.Target.StateDirectory);
        if (!unclean.IsSet)
            return;
        unclean.Clear();
        throw new HoldfastException(
            ErrorKind.Conflict,
            "recover.unclean-shutdown",
            $"Node {failback.Node} did not shut down in time, so its power was cut and its unflushed writes are lost.",
            $"{failback.Target.Location} has all flushed writes. Check the node's services after it boots."
        );
    }

    // The failback copies the running disk, so it must not depend on the backup.
    private static async Task<MachineDescription?> ReadOriginalAsync(
        DisasterRecoveryContext context,
        IReadOnlyList<string> ids,
        CancellationToken cancellationToken
    )
    {
        var snapshots = await context.SnapshotsAsync(cancellationToken);
        try
        {
            return snapshots.FirstOrDefault(one => ids.Contains(one.Id) || ids.Contains(one.LastingId)) is { } snapshot
                ? (await MachineSnapshot.OpenAsync(context.Vault, snapshot, cancellationToken)).Description
                : null;
        }
        catch (HoldfastException error)
        {
            context.Warn(error.Message);
            return null;
        }
    }

    private InstantRecoveryMirror MirrorOf(DisasterRecoveryContext context) =>
        new(context, Guest.RecoveryOf(Name), failback.Target.Item);

    private async Task CheckAsync(DisasterRecoveryContext context, CancellationToken cancellationToken)
    {
        var disk = await new RepairedDisk(failback.Target, context.Time).AttachAsync(cancellationToken);
        if (!HasMoved)
            await failback.Check().RequireAsync(disk.Path, cancellationToken);
    }

    private async Task CopyAsync(DisasterRecoveryContext context, CancellationToken cancellationToken)
    {
        if (HasMoved)
            return;
        var disk = await new RepairedDisk(failback.Target, context.Time).AttachAsync(cancellationToken);
        await MirrorOf(context).CopyAsync(disk.Path, beforeStart: null, cancellationToken);
    }

    // A mirror ends with its machine, so the machine moves first, and writes its shutdown to the repaired disk.
    private async Task SwitchAsync(DisasterRecoveryContext context, CancellationToken cancellationToken)
    {
        await CopyAsync(context, cancellationToken);
        if (!HasMoved)
            await MirrorOf(context).EndAsync(cancel: false, cancellationToken);
        await new ClusterRoles(context.LocalAgent!, context).StopAsync([Name], cancellationToken);
        RequireCleanShutdown();
    }

    /// <summary>Checks that the disk that was written is the one in the plan, and can be read.</summary>
    internal async Task<string?> WhyUnusableAsync(DisasterRecoveryContext context, CancellationToken cancellationToken)
    {
        try
        {
            Moved.RequireSoundTarget();
            var target = new RepairedDisk(failback.Target, context.Time);
            DiskInspector.DropCache(target.Session ?? failback.Target.Location);
            var disk = await target.AttachAsync(cancellationToken);
            return disk.ReadError is { } error ? $"{failback.Target.Location} has an {error}."
                : disk.Content is null ? $"{failback.Target.Location} does not hold the node's partitions."
                : null;
        }
        catch (HoldfastException error)
        {
            return error.Message;
        }
    }

    private async Task CleanUpAsync(DisasterRecoveryContext context, CancellationToken cancellationToken)
    {
        if (HasMoved && await WhyUnusableAsync(context, cancellationToken) is { } cause)
            throw new HoldfastException(
                ErrorKind.Conflict,
                "recover.target-refused",
                $"{cause} The appliance keeps its copy of node {failback.Node}.",
                "A cancel starts the node on that copy, which lacks what it wrote after the switch."
            );
        var agent = InstantRecoveryMirror.AgentOf(context);
        if ((await agent.CallAsync(RoleApi.List, cancellationToken)).Any(role => role.Name == Name))
            await agent.CallAsync(
                RecoveryApi.Discard.At(Guest.RecoveryOf(Name)),
                new(DiscardChanges: true),
                cancellationToken
            );
        StandInFiles.Delete(failback.Directory);
        await new RepairedDisk(failback.Target, context.Time).DetachOrWarnAsync(context.Warn, cancellationToken);
        context.Say($"Now boot the repaired machine from {failback.Target.Location}.");
    }
}
