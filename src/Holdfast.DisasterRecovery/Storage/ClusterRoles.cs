using System.Security.Cryptography;
using System.Text;
using Holdfast.Agent.Declarations;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Contracts;
using Holdfast.Contracts.Client;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Nodes;

namespace Holdfast.DisasterRecovery.Storage;

/// <summary>Idempotent changes to the roles of a cluster, which may be the appliance's own.</summary>
internal sealed class ClusterRoles(IClusterClient cluster, DisasterRecoveryContext context)
{
    /// <summary>Gets the codes with which the start of a role fails for good.</summary>
    public static IReadOnlyList<string> StartErrors { get; } = ["role.failed", "role.blocked"];

    public IClusterClient Api => cluster;

    public static async Task<ClusterRoles> ConnectAsync(
        DisasterRecoveryContext context,
        string clusterId,
        CancellationToken cancellationToken
    ) => new(await context.ConnectAsync(clusterId, cancellationToken), context);

    /// <summary>The reference under which <see cref="SealAsync"/> saves a secret. The volume's name is its salt.</summary>
    public static string ReferenceOf(StandIn standIn, string secret) =>
        $"sealed:{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{standIn.Name} {secret}")), 0, 8)}";

    public static RoleSpec Parse(string declaration)
    {
        var read = DeclarationReader.Read(declaration, "the cluster's declaration", null);
        read.ThrowIfInvalid();
        return read.Roles.Single();
    }

    public async Task<(RoleSummary Summary, DiskDeclaration Disk)> ReadDiskAsync(
        LayoutVolume volume,
        CancellationToken cancellationToken
    )
    {
        var role = await cluster.CallAsync(RoleApi.Get.At(volume.Role), cancellationToken);
        return (role.Summary, DiskDeclaration.Of(DiskOf(Parse(role.Declaration), volume)));
    }

    /// <summary>Changes where disks are, in one transaction.</summary>
    public async Task DeclareAsync(
        IEnumerable<(LayoutVolume Volume, DiskDeclaration Disk)> disks,
        bool dryRun,
        CancellationToken cancellationToken
    )
    {
        List<RoleSpec> roles = [];
        foreach (var ofRole in disks.GroupBy(one => one.Volume.Role))
        {
            var role = Parse((await cluster.CallAsync(RoleApi.Get.At(ofRole.Key), cancellationToken)).Declaration);
            foreach (var (volume, disk) in ofRole)
            {
                var present = DiskOf(role, volume);
                role = role with { Resources = role.Resources.Replace(present, disk.ApplyTo(present)) };
            }

            roles.Add(role);
        }

        await ApplyAsync(DeclarationWriter.Write(roles), dryRun, cancellationToken);
    }

    public Task ApplyAsync(string yaml, bool dryRun, CancellationToken cancellationToken) =>
        cluster.CallAsync(ClusterApi.Apply.With("dryRun", dryRun), yaml, cancellationToken);

    public async Task<string> SealAsync(StandIn standIn, string secret, CancellationToken cancellationToken)
    {
        var reference = ReferenceOf(standIn, secret);
        try
        {
            await cluster.CallAsync(NodeVaultApi.SealPassword, new(reference, secret), cancellationToken);
        }
        catch (HoldfastException error) when (error.Code == "vault-login.exists")
        {
            // The reference follows from the secret, so an earlier attempt has saved this one.
        }

        return reference;
    }

    /// <summary>Returns when no node has the roles any more.</summary>
    public async Task StopAsync(IEnumerable<string> roles, CancellationToken cancellationToken)
    {
        var names = roles.Distinct().ToList();
        foreach (var role in names)
            await cluster.CallAsync(RoleApi.Stop.At(role), cancellationToken);
        await WaitUntilStoppedAsync(names, cancellationToken);
    }

    /// <exception cref="HoldfastException">Code <c>role.overruled</c>: one of them is set to online.</exception>
    public async Task WaitUntilStoppedAsync(IEnumerable<string> roles, CancellationToken cancellationToken)
    {
        foreach (var role in roles)
            await new RoleWatch(context, cluster).UntilAsync(role, IsStopped, cancellationToken);
    }

    public async Task StartAsync(IEnumerable<string> roles, CancellationToken cancellationToken)
    {
        var names = roles.Distinct().ToList();
        foreach (var role in names)
            await cluster.CallAsync(RoleApi.Start.At(role), cancellationToken);
        foreach (var role in names)
            await new RoleWatch(context, cluster).UntilStartedAsync(role, cancellationToken);
    }

    /// <summary>Starts roles, and returns when their programs have also kept running.</summary>
    public async Task StartAndSettleAsync(IReadOnlyCollection<string> roles, CancellationToken cancellationToken)
    {
        foreach (var role in roles)
            await cluster.CallAsync(RoleApi.Start.At(role), cancellationToken);
        foreach (var role in roles)
            await new RoleWatch(context, cluster).UntilSettledAsync(role, cancellationToken);
    }

    public async Task<bool> IsRunningAsync(string role, CancellationToken cancellationToken) =>
        RoleWatch.IsSettled((await cluster.CallAsync(RoleApi.Get.At(role), cancellationToken)).Summary);

    /// <summary>Deletes those of these roles that exist, and returns when they are gone.</summary>
    public async Task DeleteAsync(IReadOnlyCollection<string> names, CancellationToken cancellationToken)
    {
        foreach (var role in await ListAsync())
            await CallIfPresentAsync(RoleApi.Delete.At(role), cancellationToken);
        for (var begun = context.Time.GetTimestamp(); await ListAsync() is [var left, ..]; )
        {
            if (context.Time.GetElapsedTime(begun) > Retry.OutageLimit)
                throw new HoldfastException(
                    ErrorKind.Conflict,
                    "recover.blocked",
                    $"Role {left} is still being deleted.",
                    $"See 'holdfast role explain {left}'."
                );
            await Task.Delay(RoleWatch.Interval, context.Time, cancellationToken);
        }

        async Task<List<string>> ListAsync() =>
            [.. (await cluster.CallAsync(RoleApi.List, cancellationToken)).Select(role => role.Name).Intersect(names)];
    }

    /// <summary>Calls an operation on a role or job that somebody may have deleted.</summary>
    public async Task CallIfPresentAsync(Contract<Done> call, CancellationToken cancellationToken)
    {
        try
        {
            await cluster.CallAsync(call, cancellationToken);
        }
        catch (HoldfastException error) when (error.Kind == ErrorKind.NotFound)
        {
            // Nothing is left to change.
        }
    }

    private static bool IsStopped(RoleSummary role) =>
        RoleWatch.Overruled(role, DesiredState.Offline) is { } started
            ? throw started
            : role.Owner is null || role.Phase == PlacementPhase.Failed;

    private static ResourceSpec DiskOf(RoleSpec role, LayoutVolume volume) =>
        role.Resources.FirstOrDefault(resource => resource.Name.Value == volume.Resource && resource.Type == "disk")
        ?? throw new HoldfastException(
            ErrorKind.Conflict,
            "recover.volume-changed",
            $"Role {volume.Role} no longer has the disk {volume.Resource}.",
            "Declare it again."
        );
}
