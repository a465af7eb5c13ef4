using Holdfast.Agent.Resources;
using Holdfast.Agent.Resources.Disks;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Volumes;

namespace Holdfast.Agent.Operations;

/// <summary>Applies <see cref="WriteBackRules"/> to the cluster store.</summary>
internal sealed class WriteBackOperations(ClusterOperations cluster, TimeProvider time) : IWriteBackRecords
{
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(1);

    public string? ClusterId => View.Settings?.Id;

    private ClusterView View => cluster.Situation().View;

    private int Generation => View.Settings?.Generation ?? 0;

    public WriteBack? Find(RoleName role) => View.Roles.GetValueOrDefault(role).Value?.WriteBack;

    public Task ReserveAsync(RoleName role, WriteBackOrder order, CancellationToken cancellationToken) =>
        HoldAsync(
            role,
            spec => WriteBackRules.Reserve(RequireDisk(spec, order), order, IsFree(role)),
            cancellationToken
        );

    public Task ReserveAsync(RoleName role, RoleRecovery recovery, CancellationToken cancellationToken) =>
        HoldAsync(
            role,
            spec => WriteBackRules.Reserve(RequireDisks(spec, recovery), recovery, IsFree(role)),
            cancellationToken
        );

    public async Task PrepareAsync(RoleName role, WriteBackOrder order, CancellationToken cancellationToken)
    {
        await cluster.RetryFailedAsync(role, cancellationToken);
        await UpdateAsync(
            role,
            spec => WriteBackRules.Prepare(spec, order, IsFree(role), Generation),
            cancellationToken
        );
    }

    public async Task StartAsync(RoleName role, WriteBackOrder order, CancellationToken cancellationToken)
    {
        // First, so that nobody takes an earlier failure of the role for one of the write-back.
        await cluster.RetryFailedAsync(role, cancellationToken);
        await UpdateAsync(role, spec => WriteBackRules.Start(spec, order, IsFree(role), Generation), cancellationToken);
    }

    public async Task ReleaseAsync(RoleName role, bool force, CancellationToken cancellationToken)
    {
        if (Find(role) is not null)
            await cluster.RetryFailedAsync(role, cancellationToken);
        await UpdateAsync(role, spec => WriteBackRules.Release(spec, IsFree(role), force), cancellationToken);
    }

    public async Task<int?> BeginAttemptAsync(RoleName role, WriteBackOrder order, CancellationToken cancellationToken)
    {
        int? attempt = null;
        await UpdateUntilStoredAsync(
            role,
            spec =>
            {
                var next = WriteBackRules.BeginAttempt(spec, order, Generation);
                attempt = next.WriteBack?.Attempt > spec.WriteBack?.Attempt ? next.WriteBack!.Attempt : null;
                return next;
            },
            cancellationToken
        );
        return attempt;
    }

    public Task EndAttemptAsync(RoleName role, int attempt, string? error, CancellationToken cancellationToken) =>
        UpdateUntilStoredAsync(role, spec => WriteBackRules.EndAttempt(spec, attempt, error), cancellationToken);

    public Task EndPreparationAsync(
        RoleName role,
        int attempt,
        SafetyCopy? copy,
        CancellationToken cancellationToken
    ) =>
        UpdateUntilStoredAsync(
            role,
            spec => WriteBackRules.EndPreparation(spec, attempt, copy, Generation),
            cancellationToken
        );

    /// <summary>Refuses a role with a resource that one disk's write-back would start without the disk that it needs.</summary>
    internal static RoleSpec RequireDisks(RoleSpec role, RoleRecovery recovery)
    {
        foreach (var disk in recovery.Disks)
            RequireDisk(role, disk.Order);
        var between = role
            .Resources.Where(IsWritten)
            .SelectMany(disk => Dependencies.Of(role, disk))
            .FirstOrDefault(resource => !IsWritten(resource) && Dependencies.Of(role, resource).Any(IsWritten));
        return between is null
            ? role
            : throw new HoldfastException(
                ErrorKind.Conflict,
                "recover.blocked",
                $"Resource {role.Name}/{between.Name} needs one disk and is needed by another, so they cannot be written together.",
                $"Recover them one by one, in the order in which they start: holdfast recover volume {role.Name}/RESOURCE"
            );

        bool IsWritten(ResourceSpec resource) => recovery.Disks.Any(disk => disk.Order.Disk == resource.Name.Value);
    }

    private static RoleSpec RequireDisk(RoleSpec role, WriteBackOrder order) =>
        role is { Mode: RoleMode.Single, Deleting: false }
        && role.Resources.Any(resource =>
            resource.Type == DiskResourceType.TypeName && resource.Name.Value == order.Disk
        )
            ? role
            : throw new HoldfastException(
                ErrorKind.NotFound,
                "resource.not-found",
                $"Role {role.Name} has no shared disk {order.Disk}.",
                $"See 'holdfast role show {role.Name}'."
            );

    // The mounts of a shared volume outlive a failed attachment, and their users must not carry on with older data.
    private bool IsFree(RoleName role) =>
        View.Placements.GetValueOrDefault(role).Value is null or { IsFree: true }
        && !View.RunningDependentsOf(role).Any()
        && !View.RunningMountsOf(role).Any();

    private Task HoldAsync(RoleName role, Func<RoleSpec, RoleSpec> change, CancellationToken cancellationToken)
    {
        foreach (var dependent in View.RunningDependentsOf(role))
            Planner.RequireNoMaintenance(View, dependent.Role.Role, time.GetUtcNow());
        return UpdateAsync(role, change, cancellationToken);
    }

    private Task UpdateAsync(RoleName role, Func<RoleSpec, RoleSpec> change, CancellationToken cancellationToken) =>
        cluster.UpdateRoleAsync(role, change, cancellationToken, byHand: true);

    private async Task UpdateUntilStoredAsync(
        RoleName role,
        Func<RoleSpec, RoleSpec> change,
        CancellationToken cancellationToken
    )
    {
        while (true)
        {
            try
            {
                await cluster.UpdateRoleAsync(role, change, cancellationToken);
                return;
            }
            catch (HoldfastException error)
                when (error.Kind == ErrorKind.Unavailable || error.Code == "store.contended")
            {
                await Task.Delay(RetryPause, time, cancellationToken);
            }
        }
    }
}
