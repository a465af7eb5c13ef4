using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Model.Points;
using Holdfast.Vault.Keeping;
using Holdfast.Vault.Snapshots;

namespace Holdfast.DisasterRecovery;

/// <summary><c>--suspect</c>, which says what a recovery takes if an item's newest snapshot is suspect. Pure.</summary>
internal static class SuspectOption
{
    public const string Name = "suspect";
    public const string LastGood = "last-good";
    public const string Newest = "newest";

    public static ScenarioOption Definition { get; } =
        new(
            Name,
            "Suspect snapshots",
            $"What to recover of an item whose newest snapshot is suspect: {LastGood} or {Newest}. "
                + "By default, the recovery stops and lists those items.",
            "WHICH"
        )
        {
            Suggestions = [LastGood, Newest],
        };

    /// <exception cref="HoldfastException">Code <c>recover.option</c>.</exception>
    public static string? Parse(string? text) =>
        text is null or LastGood or Newest
            ? text
            : throw ScenarioErrors.InvalidOption(Name, $"must be {LastGood} or {Newest}.");

    /// <summary>
    /// An item without a good snapshot keeps a suspect one, so that it stays in the plan and blocks it.
    /// </summary>
    public static SnapshotSelector Apply(SnapshotSelector selector, string? choice) =>
        choice == LastGood ? selector with { Tolerated = Objection.None, LastResort = Objection.Suspect } : selector;

    /// <summary>Adds a blocker for each suspect snapshot of a plan, or a warning if the user has chosen it.</summary>
    /// <param name="used">The plan's snapshots, with the names of their items.</param>
    public static RecoveryPlan Check(
        RecoveryPlan plan,
        IEnumerable<(string Item, Snapshot Snapshot)> used,
        SnapshotSelector selector,
        bool isChosen
    )
    {
        var suspect = (
            from one in used
            where selector.IsSuspect(one.Snapshot)
            group one.Item by one.Snapshot into items
            let good = selector.Select(SuspectSnapshots.Before(items.Key, selector.Known), "").Snapshot
            let text = $"Snapshot {SnapshotSelector.Describe(items.Key)} of "
                + $"{string.Join(", ", items.Distinct())} is suspect: "
                + "most files were replaced with data that looks encrypted. "
                + (
                    good is null
                        ? "The vault has no good one."
                        : $"The last good one is {SnapshotSelector.Describe(good)}."
                )
            select (Text: text, HasGood: good is not null)
        ).ToList();
        var texts = suspect.Select(one => one.Text);
        if (suspect.Count == 0 || isChosen)
            return plan with { Warnings = [.. plan.Warnings, .. texts] };
        var choice = suspect.TrueForAll(one => one.HasGood)
            ? $"Add --{Name} {LastGood} to recover the last good snapshots, or --{Name} {Newest} for the suspect ones."
            : $"Add --{Name} {Newest} to recover the suspect snapshots. To use --{Name} {LastGood}, leave out "
                + "the items "
                + "that have no good one.";
        return plan with { Blockers = [.. plan.Blockers, .. texts, choice] };
    }
}
