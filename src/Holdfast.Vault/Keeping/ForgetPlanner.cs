using Holdfast.Model.Points;
using Holdfast.Model.Retention;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Vault.Keeping;

/// <summary>Decides what a run of forget does.</summary>
public static class ForgetPlanner
{
    /// <summary>By rules.</summary>
    /// <param name="snapshots">All of the vault, with the trash.</param>
    /// <param name="filter">Which of them the rules are applied to.</param>
    /// <param name="grouping">How they are grouped.</param>
    /// <param name="rules">The rules; without any nothing is forgotten.</param>
    /// <param name="now">The time.</param>
    /// <param name="delay">How long what is forgotten stays in the trash; zero for not at all.</param>
    /// <param name="describe">Describes a snapshot to the model; null where there are no databases.</param>
    /// <exception cref="HoldfastException"><c>forget.removes-all</c>: the rules keep nothing of a group.</exception>
    public static ForgetPlan ByRules(
        IReadOnlyCollection<Snapshot> snapshots, SnapshotFilter filter, SnapshotGrouping grouping, KeepRules rules,
        DateTimeOffset now, TimeSpan delay, Func<Snapshot, RestorePoint>? describe = null)
    {
        var subject = snapshots.Where(snapshot => snapshot.DeleteAfter() is null && filter.Matches(snapshot));
        var groups = grouping.Group(subject).SelectMany(group => Decide(group, rules, now, describe));
        return Of([.. groups], snapshots, filter.Owner, rules, now, delay);
    }

    /// <summary>Applies the rules to each database or file system in a group.</summary>
    public static IEnumerable<ForgetGroup> Decide(
        SnapshotGroup named, KeepRules rules, DateTimeOffset now, Func<Snapshot, RestorePoint>? describe = null)
    {
        var points = named.Snapshots.Select(describe ?? SnapshotPoints.ToPoint).ToList();
        var snapshots = new Dictionary<RestorePoint, Snapshot>(
            points.Zip(named.Snapshots, KeyValuePair.Create), ReferenceEqualityComparer.Instance);
        return from chain in DataChains.Split(points)
            let decisions = KeepPlanner.Decide(chain.Points, rules, now)
            select new ForgetGroup(
                named.Key with { Data = chain.Data },
                [.. decisions.Select(decision => KeepDecision.Of(snapshots[decision.Point], decision))]);
    }

    /// <summary>Completes a plan from the decisions, with what is due in the trash.</summary>
    /// <param name="owner">Tells the snapshots of other clusters, whose trash is left alone.</param>
    /// <exception cref="HoldfastException"><c>forget.removes-all</c>: the rules keep nothing of a group.</exception>
    public static ForgetPlan Of(
        IReadOnlyList<ForgetGroup> groups,
        IEnumerable<Snapshot> snapshots,
        SnapshotSelector? owner,
        KeepRules rules,
        DateTimeOffset now,
        TimeSpan delay)
    {
        foreach (var group in groups) RequireMatch(group, rules);

        var own = snapshots.Where(snapshot => owner?.IsOfOtherCluster(snapshot) != true);
        var unkept = groups.SelectMany(group => group.Decisions).Where(decision => !decision.Keep);
        return new(groups, [.. unkept.Select(decision => decision.Snapshot)], Due(own, now), Until(now, delay));
    }

    /// <summary>By name.</summary>
    /// <exception cref="HoldfastException"><c>snapshot.held</c>: a legal hold is on one of them; <c>snapshot.in-use</c>: a pin is.</exception>
    public static ForgetPlan ByName(IReadOnlyCollection<Snapshot> snapshots, IReadOnlyList<Snapshot> chosen, DateTimeOffset now, TimeSpan delay)
    {
        if (chosen.FirstOrDefault(ReservedTags.IsHeld) is { } held)
        {
            throw new HoldfastException(ErrorKind.Conflict, "snapshot.held", $"Snapshot {held.ShortId} is under legal hold and cannot be forgotten.", $"To release the hold: holdfast tag --remove {ReservedTags.Hold} {held.ShortId}");
        }

        foreach (var snapshot in chosen) SnapshotPins.RequireUnpinned(snapshot);
        return new([], [.. chosen.Where(snapshot => snapshot.DeleteAfter() is null)], Due(snapshots, now), Until(now, delay));
    }

    /// <summary>Returns what is in the trash with a deadline up to a time. A hold or a pin keeps it there.</summary>
    public static IReadOnlyList<Snapshot> Due(IEnumerable<Snapshot> snapshots, DateTimeOffset time) =>
        [.. snapshots.Where(one => one.DeleteAfter() <= time && !one.IsHeld() && one.Pin is null)];

    /// <summary>The form in which a snapshot goes to the trash. It stays a snapshot: whoever opens the vault, restic too, can restore it, and prune counts what it holds as used.</summary>
    public static Snapshot ToTrash(Snapshot snapshot, DateTimeOffset deleteAfter) =>
        TagChange.Rewritten(snapshot) with { Tags = [.. ReservedTags.WithoutTrash(snapshot.Tags), ReservedTags.DeleteAfter(deleteAfter)] };

    /// <summary>The form in which it comes back.</summary>
    public static Snapshot FromTrash(Snapshot snapshot) => TagChange.Rewritten(snapshot) with { Tags = [.. ReservedTags.WithoutTrash(snapshot.Tags)] };

    /// <summary>Warnings about probable typos in tag rules, and about snapshots that no longer expire.</summary>
    public static IEnumerable<string> Warnings(ForgetPlan plan, KeepRules rules) =>
        TagWarnings(plan, rules).Concat(ReplacedDataWarnings(plan));

    private static IEnumerable<string> ReplacedDataWarnings(ForgetPlan plan) =>
        from chains in plan.Groups.Where(one => one.Key.Data is not null).GroupBy(one => one.Key with { Data = null })
        from replaced in chains.Skip(1)
        select $"The group ({replaced.Key}) is of a database or file system that was replaced. Newer backups do not "
            + "expire its snapshots. Forget them by ID when you no longer need them.";

    private static IEnumerable<string> TagWarnings(ForgetPlan plan, KeepRules rules)
    {
        var decisions = plan.Groups.SelectMany(group => group.Decisions).ToList();
        if (decisions.All(decision => decision.Keep))
            return [];

        return rules
            .Tags.Where(tags => !decisions.Any(decision => SnapshotFilter.HasAll(decision.Snapshot, tags)))
            .Select(tags => $"The keep rule for tag {Quote(tags)} matches no snapshot. Check its spelling.");
    }

    // Safeguards do not count as a match: one held snapshot must not let a mistyped tag remove all the others.
    private static void RequireMatch(ForgetGroup group, KeepRules rules)
    {
        if (group.Decisions.Any(decision => decision.MatchesRule) || group.Decisions.All(decision => decision.Keep))
            return;

        var cause = rules.Tags.Count == 0 ? "" : $": none is tagged {string.Join(" or ", rules.Tags.Select(Quote))}";
        throw new HoldfastException(
            ErrorKind.Invalid,
            "forget.removes-all",
            $"The keep rules match no snapshot in the group ({group.Key}){cause}. Nothing was removed.",
            "Check the tag, or add a rule that keeps the last snapshot. To remove a whole group, forget it by ID."
        );
    }

    private static string Quote(IReadOnlyList<string> tags) => $"'{string.Join(',', tags)}'";

    private static DateTimeOffset? Until(DateTimeOffset now, TimeSpan delay) => delay > TimeSpan.Zero ? now + delay : null;
}
