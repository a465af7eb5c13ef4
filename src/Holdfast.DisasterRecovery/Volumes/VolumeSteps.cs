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
    private readonly WriteBackOrder _order = VolumePlanner.OrderOf(plan);

    public IReadOnlyList<ScenarioStep> All =>
        [
            new("stop", $"Stop {Roles}, and hold {_role} so that it cannot start", StopAsync),
            new("write", $"Write snapshot {_order.Snapshot[..8]} to {_order.Device} and verify it", WriteAsync),
            new("start", $"Release {_role}, and start the roles that were running", StartAsync),
        ];

    private string Roles => _dependents.Length == 0 ? $"role {_role}" : $"{_dependents} and then volume {_role}";

    public async Task<string> CancelAsync(DisasterRecoveryContext context, CancellationToken cancellationToken)
    {
        var cluster = await context.ConnectAsync(plan.ClusterId, cancellationToken);
        var roles = await cluster.CallAsync(RoleApi.List, cancellationToken);
        if (roles.FirstOrDefault(role => role.Name == _role)?.WriteBack?.Order.HasSameEffect(_order) != true)
            return $"Role {_role} is not held by it.";

        await cluster.CallAsync(RoleApi.Stop.At(_role), cancellationToken);
        var stopped = await new RoleWatch(context, cluster).UntilAsync(_role, IsFree, cancellationToken);
        if (stopped.WriteBack?.IsPartial() == true)
            return $"The disk is half-written, so role {_role} stays stopped. Run 'holdfast recover volume {_role}/{_order.Disk}' with this or another snapshot.";
        return (
            await WhenStoppedAsync(
                context,
                () => cluster.CallAsync(DisasterRecoveryApi.ReleaseRole.At(_role), cancellationToken),
                cancellationToken
            )
        ).Message;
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
        await cluster.CallAsync(DisasterRecoveryApi.HoldRole.At(_role), _order, cancellationToken);
    }

    private async Task WriteAsync(DisasterRecoveryContext context, CancellationToken cancellationToken)
    {
        var cluster = await context.ConnectAsync(plan.ClusterId, cancellationToken);
        var watch = new RoleWatch(context, cluster);
        await watch.UntilAsync(
            _role,
            role => IsFree(role) || Held(role).State == WriteBackState.Writing,
            cancellationToken
        );
        await WhenStoppedAsync(
            context,
            () => cluster.CallAsync(DisasterRecoveryApi.StartWriteBack.At(_role), _order, cancellationToken),
            cancellationToken
        );
        await watch.UntilAsync(_role, IsWritten, cancellationToken);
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
            return;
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
        role.WriteBack is { } held && held.Order.HasSameEffect(_order) ? held : throw WriteBackRules.Superseded(_role);

    private bool IsWritten(RoleSummary role)
    {
        var held = Held(role);
        if (held.State == WriteBackState.Written)
            return true;
        var problem =
            held.State == WriteBackState.Failed ? held.Error ?? "It was replaced."
            : role.Phase == PlacementPhase.Failed ? role.Reason
            : role.Desired == DesiredState.Offline ? $"Role {_role} was stopped."
            : null;
        return problem is null
            ? false
            : throw new HoldfastException(
                ErrorKind.Conflict,
                "recover.write-back-failed",
                $"The write-back to {_order.Device} did not finish. {problem}",
                held.IsPartial() ? $"The disk is half-written, and role {_role} stays stopped." : "Nothing was written."
            );
    }
}
