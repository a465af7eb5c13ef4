using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Alerts;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Management.Alerts.Sources;

/// <summary>
/// Reports missing or different data, under triggers that older builds and existing rules know. Pure.
/// </summary>
internal static class DataSignals
{
    public static IEnumerable<AlertSignal> Of(IEnumerable<RoleSummary> roles) =>
        from role in roles
        where role is { Desired: DesiredState.Online, WriteBack: null, DataProblems: [_, ..] }
        let problems = role.DataProblems!
        let runsElsewhere = role.State == "online" && problems.All(problem => problem.Node != role.Owner)
        select new AlertSignal
        {
            Trigger = runsElsewhere ? AlertTrigger.RedundancyLost : AlertTrigger.RoleFailed,
            Subject = $"role:{role.Name}",
            Sentence = runsElsewhere
                ? $"Role {role.Name} could not start on {problems[0].Node}, which lacks its data."
                : $"The data of role {role.Name} is missing or different.",
            Because = string.Join(' ', problems.Select(problem => problem.Message)),
            Hint = problems[0].Hint,
        };
}
