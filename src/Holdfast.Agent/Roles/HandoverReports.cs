using Holdfast.Cluster.Leases;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Roles;

namespace Holdfast.Agent.Roles;

/// <summary>
/// Postpones the progress reports of a planned move, so that a quick one commits none. Each is a commit that makes
/// every node plan again while the role's clients wait (ADR 132).
/// </summary>
internal sealed class HandoverReports
{
    public static readonly TimeSpan Delay = TimeSpan.FromMilliseconds(150);

    private readonly Dictionary<RoleName, (Epoch Epoch, PlacementPhase Phase, ClockReading Since)> _moving = [];

    /// <summary>How much longer a status can wait; null if it must be reported now.</summary>
    public TimeSpan? Postponement(RoleStatus status, RoleStatus? stored, Placement placement, ClockReading now)
    {
        // A failover depends on the reported reservation.
        if (!IsProgress(status, placement) || status.GivenUp || status.IsReserved || stored is { IsReserved: true })
            return null;
        if (
            !_moving.TryGetValue(status.Role, out var move)
            || (move.Epoch, move.Phase) != (placement.Epoch, placement.Phase)
        )
            move = _moving[status.Role] = (placement.Epoch, placement.Phase, now);
        var rest = Delay - now.ObservedSince(move.Since);
        return rest > TimeSpan.Zero ? rest : null;
    }

    public void Forget(RoleName role) => _moving.Remove(role);

    private static bool IsProgress(RoleStatus status, Placement placement) =>
        placement switch
        {
            { Phase: PlacementPhase.Releasing, Target: not null } => status.State
                is OnlineState.Stopping
                    or OnlineState.Offline,
            { Phase: PlacementPhase.Assigned, HandedOver: true } => status
                is { State: OnlineState.Starting, LastStartTook: null },
            _ => false,
        };
}
