namespace Holdfast.Vault.Snapshots;

/// <summary>A snapshot as people name it: <c>latest</c>, or the beginning of an id, and after a colon a path in it.</summary>
/// <param name="Name">What is before the colon.</param>
/// <param name="Path">What is after it; empty for the whole.</param>
public sealed record SnapshotChoice(string Name, string Path)
{
    private const string Latest = "latest";

    /// <summary>Gets whether it means the newest snapshot instead of an ID.</summary>
    public bool IsLatest => Name == Latest;

    /// <summary>Reads <c>ID</c>, <c>ID:path</c> or <c>latest:path</c>.</summary>
    public static SnapshotChoice Parse(string text)
    {
        var colon = text.IndexOf(':', StringComparison.Ordinal);
        return colon < 0 ? new(text, "") : new(text[..colon], text[(colon + 1)..]);
    }

    /// <summary>Whether an id begins with what was given; never for <c>latest</c>.</summary>
    internal bool Names(string id) => Name.Length > 0 && id.StartsWith(Name, StringComparison.OrdinalIgnoreCase);

    /// <summary>The snapshot that is meant. A filter holds only for <c>latest</c>: an id is an id.</summary>
    /// <exception cref="HoldfastException"><c>snapshot.not-found</c>, <c>snapshot.ambiguous</c>.</exception>
    public Snapshot Find(IReadOnlyCollection<Snapshot> snapshots, SnapshotFilter filter)
    {
        var candidates = snapshots is SnapshotList list ? list.CandidatesFor(this, filter) : snapshots;
        if (IsLatest)
        {
            // A repaired snapshot has the time of its original and lacks data, so a vault that has both offers the original.
            return candidates.Where(snapshot => CanBeLatest(snapshot, filter))
                .OrderBy(snapshot => snapshot.Time > filter.LatestUntil).ThenByDescending(snapshot => snapshot.Time)
                .ThenBy(snapshot => snapshot.HasTag(ReservedTags.Repaired))
                .ThenBy(snapshot => snapshot.Id, StringComparer.Ordinal).FirstOrDefault()
                ?? throw new HoldfastException(ErrorKind.NotFound, "snapshot.not-found", "The vault has no matching snapshot.", "List the snapshots: holdfast snapshots");
        }

        var found = candidates.Where(snapshot => Names(snapshot.Id)).Take(2).ToList();
        return found switch
        {
            [var one] => one,
            [] => throw NotFound(snapshots),
            _ => throw Ambiguous(),
        };
    }

    internal static bool CanBeLatest(Snapshot snapshot, SnapshotFilter filter) =>
        filter.Matches(snapshot) && !snapshot.Facts.IsSafetyCopy;

    private HoldfastException NotFound(IEnumerable<Snapshot> snapshots)
    {
        var copies = snapshots.Where(snapshot => Names(snapshot.LastingId)).Take(2).ToList();
        var hint = copies is [var copy]
            ? $"A copy or a change of tags gives a snapshot a new ID. Here it is {copy.ShortId}."
            : "List the snapshots: holdfast snapshots";
        return new(ErrorKind.NotFound, "snapshot.not-found", $"The vault has no snapshot '{Name}'.", hint);
    }

    internal HoldfastException Ambiguous() =>
        new(ErrorKind.Conflict, "snapshot.ambiguous", $"Several snapshot IDs begin with '{Name}'.", "Give more digits.");
}
