using Holdfast.Model.Points;
using Holdfast.Model.Retention;
using Holdfast.Vault.Keeping;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Protection.Databases;

/// <summary>
/// Applies one set of keep rules, as a command or a declared job does. The rules choose among base backups, and all log
/// since the oldest one that stays is kept.
/// </summary>
public static class DatabaseForget
{
    /// <summary>As <see cref="ForgetPlanner.ByRules"/>, but for the log of databases.</summary>
    /// <param name="whyKept">Returns a further reason to keep a snapshot, or null.</param>
    public static ForgetPlan ByRules(
        IReadOnlyCollection<Snapshot> snapshots,
        SnapshotFilter filter,
        SnapshotGrouping grouping,
        KeepRules rules,
        DateTimeOffset now,
        TimeSpan delay,
        Func<RestorePoint, string?>? whyKept = null
    )
    {
        var chains = new LogChains(snapshots);
        var logs = snapshots.Where(chains.IsLog).ToList();
        var others = snapshots.Where(snapshot => !chains.IsLog(snapshot)).ToList();
        var plan = ForgetPlanner.ByRules(others, filter, grouping, rules, now, delay, chains.Describe);

        List<ForgetGroup> groups = [.. plan.Groups.Select(KeepDependencies)];
        var expired = groups
            .SelectMany(group => group.Decisions)
            .Where(one => !one.Keep)
            .Select(one => one.Snapshot.Id);
        var whyNeeded = rules.IsEmpty
            ? _ => "policy is empty"
            : chains.PlanLogs(expired.ToHashSet(), standalone: new HashSet<string>());
        groups.AddRange(
            from same in grouping.Group(logs.Where(filter.Matches))
            select new ForgetGroup(
                same.Key,
                [
                    .. same.Snapshots.Select(log =>
                        KeepDecision.Of(log, LogReasons.Decide(log.ToPoint(), rules, whyNeeded))
                    ),
                ]
            )
        );
        return ForgetPlanner.Of(groups, snapshots, filter.Owner, rules, now, delay);

        ForgetGroup KeepDependencies(ForgetGroup group)
        {
            var points = group.Decisions.Select(decision => decision.Snapshot.ToPoint());
            var window = logs.Count == 0 ? [] : chains.FindWindowBases(points, rules, now).ToHashSet();
            return group with { Decisions = [.. group.Decisions.Select(Keep)] };

            KeepDecision Keep(KeepDecision decision) =>
                !decision.Keep && ReasonFor(decision.Snapshot) is { } reason
                    ? decision with
                    {
                        Reasons = [reason],
                    }
                    : decision;

            string? ReasonFor(Snapshot snapshot) =>
                window.Contains(snapshot.Id) ? LogReasons.Window(rules)
                : chains.TimelineBases.Contains(snapshot.Id) ? LogReasons.Timeline
                : whyKept?.Invoke(chains.Describe(snapshot));
        }
    }
}
