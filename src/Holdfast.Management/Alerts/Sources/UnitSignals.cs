using Holdfast.Cluster.Nodes;
using Holdfast.Contracts.Alerts;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Management.Alerts.Sources;

/// <summary>Reports problems with units and mount points, under a trigger that existing rules know. Pure.</summary>
internal static class UnitSignals
{
    public static IEnumerable<AlertSignal> Of(IEnumerable<RoleSummary> roles) =>
        from role in roles
        where role.ServiceProblems is [_, ..]
        select new AlertSignal
        {
            Trigger = AlertTrigger.NodeUnhealthy,
            Subject = $"role:{role.Name}",
            Sentence = role.ServiceProblems!.MinBy(problem => problem.Kind is not null)!.Kind switch
            {
                ServiceProblem.Difference => $"A service of role {role.Name} differs between its possible owners.",
                ServiceProblem.Unreachable => $"Clients cannot reach role {role.Name} at its address.",
                ServiceProblem.MountPoint => $"A mount point of role {role.Name} has local files.",
                _ => $"A service of role {role.Name} is not fully under the cluster's control.",
            },
            Because = string.Join(' ', role.ServiceProblems!.Select(problem => problem.Message)),
            Hint = role.ServiceProblems![0].Hint,
        };
}
