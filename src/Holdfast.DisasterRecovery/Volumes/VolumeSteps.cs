using Holdfast.Cluster.Roles;
using Holdfast.Contracts;
using Holdfast.Contracts.Client;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Nodes;

namespace Holdfast.DisasterRecovery.Volumes;

/// <summary>The steps of a volume's recovery. They only steer: the role's owner does the writing.</summary>
internal sealed class VolumeSteps(RecoveryPlan plan)
{
    private static readonly TimeSpan StopLimit = TimeSpan.FromMinutes(10);

    private readonly string _role = plan.Parameters[VolumePlanner.RoleKey];
    private readonly string _dependents = plan.Parameters[VolumePlanner.DependentsKey];
    private readonly string? _staysStopped = plan.Parameters.GetValueOrDefault(RolePlanner.StaysStoppedKey);

    /// <summary>Null in a plan for record format 2, which writes one disk and saves none.</summary>
    private readonly RoleRecovery? _recovery = RolePlanner.RecoveryOf(plan);

    public IReadOnlyList<ScenarioStep> All
    {
        get
        {
            List<ScenarioStep> steps = [];
            if (plan.Snapshots.Count > 0)
                steps.Add(SnapshotReadStep.For([.. Orders.Select(order => (order.Snapshot, order.Path))]));
            steps.Add(new("stop", $"Stop {Roles}, and hold {_role} so that it cannot start", StopAsync));
            if (_recovery is { } recovery)
                steps.Add(
                    new("prepare", DescribePreparation(recovery), PrepareAsync) { FindUndoAsync = FindUndoAsync }
                );
            var writes = Orders.Select(order => $"snapshot {order.Snapshot[..8]} to {order.Device}");
            steps.Add(new("write", $"Write {string.Join(", then ", writes)} and verify it", WriteAsync));
            var then = _staysStopped is null ? "start the roles that were running" : "leave it stopped";
            steps.Add(new(VolumeClosing.StartStepId, $"Release {_role}, and {then}", StartAsync));
            return steps;
        }
    }

    private List<WriteBackOrder> Orders =>
        field ??= _recovery?.Disks.Select(disk => disk.Order).ToList() ?? [VolumePlanner.OrderOf(plan)];

    private string Roles => _dependents.Length == 0 ? $"role {_role}" : $"{_dependents} and then volume {_role}";

    public async Task<string> CancelAsync(DisasterRecoveryContext context, CancellationToken cancellationToken)
    {
        var cluster = await context.ConnectAsync(plan.ClusterId, cancellationToken);
        var roles = await cluster.CallAsync(RoleApi.List, cancellationToken);
        if (
            roles.FirstOrDefault(role => role.Name == _role)?.WriteBack is not { } held
            || !Orders.TrueForAll(held.Includes)
        )
            return $"Role {_role} is not held by it.";

        await cluster.CallAsync(RoleApi.Stop.At(_role), cancellationToken);
        var stopped = await new RoleWatch(context, cluster).UntilAsync(_role, IsFree, cancellationToken);
        if (stopped.WriteBack is { } partial && partial.IsPartial())
            return $"{HalfWritten(partial)}, so role {_role} stays stopped. Run 'holdfast recover volume {partial.VolumeName(_role)}' with this or another snapshot.";
        return (
            await WhenStoppedAsync(
                context,
                () => cluster.CallAsync(DisasterRecoveryApi.ReleaseRole.At(_role), cancellationToken),
                cancellationToken
            )
        ).Message;
    }

    public async Task<bool> IsHeldAsync(DisasterRecoveryContext context, CancellationToken cancellationToken)
    {
        var cluster = await context.ConnectAsync(plan.ClusterId, cancellationToken);
        var role = await cluster.CallAsync(RoleApi.Get.At(_role), cancellationToken);
        return role.Summary.WriteBack is { } held && Orders.TrueForAll(held.Includes);
    }

    private static string HalfWritten(WriteBack held) =>
        held.AllDisks().Count == 1 ? "The disk is half-written" : "The disks are half-written";

    private static string DescribePreparation(RoleRecovery recovery)
    {
        var check = $"Check {string.Join(", ", recovery.Disks.Select(disk => disk.Order.Device))} again";
        var saved = recovery.Disks.Where(disk => disk.WantsSafetyCopy).Select(disk => disk.Order.Device).ToList();
        return saved.Count == 0
            ? check
            : $"{check}, and save the present contents{(saved.Count == recovery.Disks.Count ? "" : $" of {string.Join(", ", saved)}")} as a safety copy";
    }

    private static bool IsFree(RoleSummary role) => role.Owner is null;

    /// <summary>Repeats a request while the mounts and dependents of a shared volume are stopping.</summary>
    private static async Task<Done> WhenStoppedAsync(
        DisasterRecoveryContext context,
        Func<Task<Done>> request,
        CancellationToken cancellationToken
    )
    {
        for (
            var begun = context.Time.GetTimestamp();
            ;
            await Task.Delay(RoleWatch.Interval, context.Time, cancellationToken)
        )
        {
            try
            {
                return await request();
            }
            catch (HoldfastException error)
                when (error.Code == "role.not-stopped" && context.Time.GetElapsedTime(begun) < StopLimit) { }
        }
    }

    private async Task StopAsync(DisasterRecoveryContext context, CancellationToken cancellationToken)
    {
        var cluster = await context.ConnectAsync(plan.ClusterId, cancellationToken);
        if (_recovery is not null)
        {
            await cluster.CallAsync(DisasterRecoveryApi.HoldRoleDisks.At(_role), _recovery, cancellationToken);
            return;
        }

        // A hold of record format 2 starts the role afterwards unless the role was already set to offline.
        if (_staysStopped is not null)
            await cluster.CallAsync(RoleApi.Stop.At(_role), cancellationToken);
        await cluster.CallAsync(DisasterRecoveryApi.HoldRole.At(_role), Orders[0], cancellationToken);
    }

    private async Task PrepareAsync(DisasterRecoveryContext context, CancellationToken cancellationToken)
    {
        foreach (var order in Orders)
            await AdvanceAsync(context, order, WriteBackStage.Prepared, cancellationToken);
    }

    private async Task<string?> FindUndoAsync(DisasterRecoveryContext context, CancellationToken cancellationToken)
    {
        var cluster = await context.ConnectAsync(plan.ClusterId, cancellationToken);
        var role = (await cluster.CallAsync(RoleApi.Get.At(_role), cancellationToken)).Summary;
        return UndoCommand.Of(context, _role, Held(role), plan.Parameters.ContainsKey(RolePlanner.MixedTimesKey));
    }

    private async Task WriteAsync(DisasterRecoveryContext context, CancellationToken cancellationToken)
    {
        // Usually nothing is left to prepare, but a recovered cluster store may have forgotten it.
        if (_recovery is not null)
            await PrepareAsync(context, cancellationToken);
        foreach (var order in Orders)
            await AdvanceAsync(context, order, WriteBackStage.Written, cancellationToken);
    }

    /// <summary>Has an owner bring one disk to a stage, unless it is there.</summary>
    private async Task AdvanceAsync(
        DisasterRecoveryContext context,
        WriteBackOrder order,
        WriteBackStage stage,
        CancellationToken cancellationToken
    )
    {
        var cluster = await context.ConnectAsync(plan.ClusterId, cancellationToken);
        var watch = new RoleWatch(context, cluster);
        var ready = await watch.UntilAsync(
            _role,
            role => IsReached(role) || IsFree(role) || IsRunning(role),
            cancellationToken
        );
        if (IsReached(ready))
            return;
        var request =
            stage == WriteBackStage.Written ? DisasterRecoveryApi.StartWriteBack : DisasterRecoveryApi.PrepareWriteBack;
        await WhenStoppedAsync(
            context,
            () => cluster.CallAsync(request.At(_role), order, cancellationToken),
            cancellationToken
        );
        await watch.UntilAsync(_role, role => IsReached(role) || RequireActive(role, order), cancellationToken);

        bool IsReached(RoleSummary role) => Held(role).Find(order.Disk)!.Stage >= stage;

        bool IsRunning(RoleSummary role) =>
            Held(role) is { State: WriteBackState.Writing } held && held.Order.Disk == order.Disk;
    }

    private async Task StartAsync(DisasterRecoveryContext context, CancellationToken cancellationToken)
    {
        var cluster = await context.ConnectAsync(plan.ClusterId, cancellationToken);
        var watch = new RoleWatch(context, cluster);
        var role = await watch.UntilAsync(
            _role,
            role => role.WriteBack is null || (IsWritten(role) && IsFree(role)),
            cancellationToken
        );
        if (role.WriteBack is not null)
            await cluster.CallAsync(DisasterRecoveryApi.ReleaseRole.At(_role), cancellationToken);

        if ((await watch.UntilStartedAsync(_role, cancellationToken)).Desired == DesiredState.Offline)
        {
            if (_staysStopped is not null)
                context.Warn(
                    $"Role {_role} stays stopped, because {_staysStopped}. When its disks are right, run 'holdfast role start {_role}'."
                );
            return;
        }

        foreach (var dependent in await ExistingDependentsAsync(cluster, cancellationToken))
        {
            // One that the damage made fail gets another chance.
            if (dependent is { Phase: PlacementPhase.Failed, Desired: DesiredState.Online })
                await cluster.CallAsync(RoleApi.Start.At(dependent.Name), cancellationToken);
            await watch.UntilStartedAsync(dependent.Name, cancellationToken);
        }
    }

    private async Task<IEnumerable<RoleSummary>> ExistingDependentsAsync(
        IClusterClient cluster,
        CancellationToken cancellationToken
    ) =>
        (await cluster.CallAsync(RoleApi.List, cancellationToken)).Where(role =>
            _dependents.Split(", ").Contains(role.Name)
        );

    private WriteBack Held(RoleSummary role) =>
        role.WriteBack is { } held && Orders.TrueForAll(held.Includes) ? held : throw WriteBackRules.Superseded(_role);

    private bool IsWritten(RoleSummary role) =>
        Held(role).State == WriteBackState.Written || RequireActive(role, Held(role).Order);

    /// <summary>Returns false while an owner works on the hold, and throws once none will.</summary>
    private bool RequireActive(RoleSummary role, WriteBackOrder order)
    {
        var held = Held(role);
        var problem =
            held.State == WriteBackState.Failed ? held.Error ?? "It was replaced."
            : role.Phase == PlacementPhase.Failed ? role.Reason
            : role.Desired == DesiredState.Offline ? $"Role {_role} was stopped."
            : null;
        if (problem is null)
            return false;

        var hint = held.IsPartial() ? $"{HalfWritten(held)}, and role {_role} stays stopped." : "Nothing was written.";
        throw new HoldfastException(
            ErrorKind.Conflict,
            "recover.write-back-failed",
            $"The write-back to {order.Device} did not finish. {problem}",
            hint
        );
    }
}
