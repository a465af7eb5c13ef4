using Holdfast.Vault.Keeping;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Protection.Databases;

/// <summary>
/// Keep rules where databases are among the snapshots: they choose among base backups, and the log follows those. All log that a base which is kept may need stays, without a gap, and no
/// more of it.
/// </summary>
public static class DatabaseForget
{
    /// <summary>As <see cref="ForgetPlanner.ByRules"/>, but for the log of databases.</summary>
    public static ForgetPlan ByRules(IReadOnlyCollection<Snapshot> snapshots, SnapshotFilter filter, SnapshotGrouping grouping, KeepRules rules, DateTimeOffset now, TimeSpan delay)
    {
        var databases = DatabaseCatalog.Of(snapshots);
        var logs = databases.Where(entry => !entry.IsBase).ToDictionary(entry => entry.Snapshot.Id);
        var others = snapshots.Where(snapshot => !logs.ContainsKey(snapshot.Id)).ToList();
        var plan = ForgetPlanner.ByRules(
            others, filter, grouping, rules, now, delay, new DataLineage(databases).Identify);
        if (logs.Count == 0) return plan;

        var window = plan.Groups.SelectMany(group => RecoveryWindow.BasesOf(group, databases, rules, now));
        plan = AlsoKeep(plan, [.. window], $"needed to recover to any time within {rules.Within}");
        plan = Postgres.Replicated.MemberRetention.KeepBases(plan, databases);
        var gone = plan.Forget.Select(snapshot => snapshot.Id).ToHashSet(StringComparer.Ordinal);
        var chains = databases.Where(entry => !gone.Contains(entry.Snapshot.Id)).GroupBy(ChainOf).ToList();
        var needed = chains.Where(chain => chain.Any(entry => entry.IsBase)).Select(chain => chain.Key);
        var whyNeeded = chains.ToDictionary(
            chain => chain.Key,
            chain => DatabaseEngines.LogRulesOf(chain.Key.Engine)?.PlanRetention([.. chain])
                ?? (_ => "log of an unknown engine"));
        var replaced = databases.Where(entry => entry.IsBase).GroupBy(entry => entry.Facts.Name).Select(bases => bases.MaxBy(entry => entry.Snapshot.Time)!.Facts)
            .SelectMany(newest => newest.AllDetails(DatabaseCatalog.ReplacesFact).Select(id => (newest.Engine, id, newest.Name))).Except(needed).ToHashSet();
        List<ForgetGroup> groups = [.. grouping.Group(logs.Values.Select(entry => entry.Snapshot).Where(filter.Matches)).Select(group => new ForgetGroup(group.Key, [.. group.Snapshots.Select(Decide)]))];
        return plan with
        {
            Groups = [.. plan.Groups, .. groups],
            Forget = [.. plan.Forget, .. groups.SelectMany(group => group.Decisions).Where(decision => !decision.Keep).Select(decision => decision.Snapshot)],
        };

        KeepDecision Decide(Snapshot snapshot)
        {
            if (rules.IsEmpty) return new(snapshot, ["policy is empty"]);
            List<string> reasons = [];
            if (snapshot.IsHeld()) reasons.Add("legal hold");
            if (snapshot.Pin is { } pin) reasons.Add($"in use by {pin.Holder}");
            reasons.AddRange(rules.Tags.Where(tags => SnapshotFilter.HasAll(snapshot, tags)).Select(tags => $"has tags [{string.Join(", ", tags)}]"));
            var log = logs[snapshot.Id];
            if (!replaced.Contains(ChainOf(log)) && whyNeeded[ChainOf(log)](log) is { } why) reasons.Add(why);
            return new(snapshot, reasons);
        }
    }

    /// <summary>Keeps these snapshots, even if no rule does.</summary>
    internal static ForgetPlan AlsoKeep(ForgetPlan plan, HashSet<string> ids, string reason)
    {
        return plan with
        {
            Groups = [.. plan.Groups.Select(group => group with { Decisions = [.. group.Decisions.Select(Keep)] })],
            Forget = [.. plan.Forget.Where(snapshot => !ids.Contains(snapshot.Id))],
        };

        KeepDecision Keep(KeepDecision decision) =>
            decision.Keep || !ids.Contains(decision.Snapshot.Id) ? decision : new(decision.Snapshot, [reason]);
    }

    private static (string Engine, string Id, string Name) ChainOf(DatabaseSnapshot entry) => (entry.Facts.Engine, entry.Facts.Id, entry.Facts.Name);
}
