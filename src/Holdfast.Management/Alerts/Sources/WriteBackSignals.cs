using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Alerts;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Management.Alerts.Sources;

/// <summary>Reports roles that a volume recovery holds while nothing is being written. Pure.</summary>
internal static class WriteBackSignals
{
    public static IEnumerable<AlertSignal> Of(IEnumerable<RoleSummary> roles) =>
        from role in roles
        where role.WriteBack is not null
        let held = role.WriteBack!
        where held.State != WriteBackState.Writing || role.Owner is null
        select new AlertSignal
        {
            Trigger = AlertTrigger.RecoveryUnfinished,
            Subject = $"role:{role.Name}",
            Sentence = $"Role {role.Name} is stopped: {WriteBackRules.WhyHeld(held)}.",
            Because = held.Error
                ?? (
                    held.IsPartial() ? "The disk is half-written."
                    : held.State == WriteBackState.Written
                        ? "The snapshot is written, but the recovery was interrupted before it started the role."
                    : "Nothing has been written yet."
                ),
            Hint = $"Resume the recovery, or start another: holdfast recover volume {held.VolumeName(role.Name)}",
        };
}
