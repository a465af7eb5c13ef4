using Holdfast.Agent.Events;
using Holdfast.Agent.Local;
using Holdfast.Cluster.Migration;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using Holdfast.Store;

namespace Holdfast.Agent.Resources.VirtualMachines;

/// <summary>Runs this node's side of each live migration that a placement names, one at a time for each role (ADR 87).</summary>
internal sealed class LiveMigrations(MigrationServices services)
{
    private static readonly TimeSpan LongestRest = TimeSpan.FromMinutes(1);

    private readonly Lock _gate = new();
    private readonly Dictionary<RoleName, (long Id, Task Work)> _attempts = [];
    private readonly RecurringSignal _ended = new();
    private bool _hasActed;

    public EventJournal Journal => services.Journal;

    public Placement? PlacementOf(RoleName role) =>
        services.Feed.Current?.View.Placements.GetValueOrDefault(role).Value;

    /// <summary>Waits until the owner may start the guest, and no migration here can still touch its unit.</summary>
    /// <returns>The migration whose copy it may resume; null if it must boot.</returns>
    public async Task<long?> WaitForTurnAsync(RoleName role, Epoch epoch, CancellationToken cancellationToken)
    {
        while (true)
        {
            var (ended, state) = (_ended.Next, services.Feed.Current);
            lock (_gate)
            {
                var isIdle = !_attempts.TryGetValue(role, out var attempt) || attempt.Work.IsCompleted;
                if (isIdle && PlacementOf(role) is { } placement && MigrationRules.MayBoot(placement, epoch))
                    return placement.Migration is { Stage: MigrationStage.HandedOver } migration ? migration.Id : null;
            }

            await services.Feed.WaitForNewsAsync(state, LongestRest, cancellationToken, ended);
        }
    }

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (!cancellationToken.IsCancellationRequested)
        {
            var (ended, state) = (_ended.Next, services.Feed.Current);
            await (
                TryFollow(cancellationToken)
                    ? services.Feed.WaitForNewsAsync(state, LongestRest, cancellationToken, ended)
                    : services.Feed.WaitForChangeAsync(state, cancellationToken)
            );
        }
    }

    // The view is read under the gate, so that no attempt begins from an older view than a start has seen.
    private bool TryFollow(CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            if (services.Feed.Current?.View is not { } view || services.IncarnationFor(view) is not { } incarnation)
                return false;

            foreach (var (role, (placement, _)) in view.Placements)
            {
                if (placement.Migration is not { } migration || (_hasActed && !migration.IsPending()))
                    continue;
                if (_attempts.TryGetValue(role, out var last) && (last.Id == migration.Id || !last.Work.IsCompleted))
                    continue;
                if (SideOf(view, placement, incarnation) is { } side)
                    _attempts[role] = (migration.Id, Start(role, side, cancellationToken));
            }

            _hasActed = true;
            return true;
        }
    }

    private Func<CancellationToken, Task>? SideOf(ClusterView view, Placement placement, long incarnation)
    {
        var (self, migration) = ((services.Node, incarnation), placement.Migration!);
        var isTarget = (migration.Target, migration.TargetIncarnation) == self;
        if (!isTarget && (placement.Owner, placement.OwnerIncarnation) != self)
            return null;
        if (view.Roles.GetValueOrDefault(placement.Role).Value is not { } role)
            return null;
        if (
            role.Resources.FirstOrDefault(resource => resource.Type == VirtualMachineRoles.ResourceType)
            is not { } guest
        )
            return null; // The planner ends the attempt.

        // The target's qemu outlives the handover, so it starts at the epoch that the target will be given.
        var epoch = isTarget ? placement.Epoch.Next(view.Settings!.Generation) : placement.Epoch;
        var context = services.CreateContext(role, guest, new(role.Name.Value, incarnation, epoch.ToLeash()));
        var attempt = new MigrationAttempt(services, placement, isInherited: !_hasActed);
        return isTarget
            ? new MigrationReceiver(services, attempt, context).RunAsync
            : new MigrationSender(services, attempt, context).RunAsync;
    }

    private Task Start(RoleName role, Func<CancellationToken, Task> side, CancellationToken cancellationToken)
    {
        var work = WorkAsync();
        work.GetAwaiter().OnCompleted(_ended.Set);
        return work;

        async Task WorkAsync()
        {
            await Task.Yield();
            try
            {
                await side(cancellationToken);
            }
            catch (Exception error) when (!cancellationToken.IsCancellationRequested)
            {
                Journal.Add(
                    "role.migration-stuck",
                    $"{services.Node} could not clean up after the live migration of {role}: {error.Message}",
                    role.Value
                );
            }
        }
    }
}
