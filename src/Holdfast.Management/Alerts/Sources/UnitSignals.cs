using Holdfast.Contracts.Alerts;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Management.Alerts.Sources;

/// <summary>Reports problems with the systemd units of roles, under a trigger that existing rules know. Pure.</summary>
internal static class UnitSignals
{
    public static IEnumerable<AlertSignal> Of(IEnumerable<RoleSummary> roles) =>
        from role in roles
        where role.ServiceProblems is [_, ..]
        select new AlertSignal
        {
            Trigger = AlertTrigger.NodeUnhealthy,
            Subject = $"role:{role.Name}",
            Sentence = $"A service of role {role.Name} is not fully under the cluster's control.",
            Because = string.Join(' ', role.ServiceProblems!.Select(problem => problem.Message)),
            Hint = role.ServiceProblems![0].Hint,
        };
}
