using Holdfast.Model.Points;

namespace Holdfast.Model.Retention;

/// <summary>Why a database's log, or a base backup that it needs, is kept.</summary>
public static class LogReasons
{
    public const string Timeline = "newest base backup that leads to the current timeline";

    public static string Window(KeepRules rules) => $"needed to recover to any time within {rules.Within}";

    /// <summary>Counted rules do not apply to a log snapshot, because they would leave gaps.</summary>
    /// <param name="whyNeeded">The result of <see cref="ILogChains.PlanLogs"/>.</param>
    public static PointDecision Decide(RestorePoint log, KeepRules rules, Func<string, string?> whyNeeded) =>
        new(
            log,
            [
                .. KeepPlanner.HoldsOn(log),
                .. rules.Tags.Where(tags => TagLists.HasAll(log.Tags, tags)).Select(TagLists.Describe),
                .. whyNeeded(log.Id) is { } reason ? [reason] : (string[])[],
            ]
        )
        {
            MatchesRule = true,
        };
}
