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
    /// <param name="warn">Is told of newer snapshots that <c>latest</c> skips.</param>
    /// <exception cref="HoldfastException"><c>snapshot.not-found</c>, <c>snapshot.ambiguous</c>.</exception>
    public Snapshot Find(IReadOnlyList<Snapshot> snapshots, SnapshotFilter filter, Action<string>? warn = null)
    {
        if (!IsLatest)
            return FindById(snapshots);
        var latest = new LatestSnapshot(snapshots, filter);
        return latest.Select(latest.Candidates).Require(warn);
    }

    /// <exception cref="HoldfastException"><c>snapshot.not-found</c>, <c>snapshot.ambiguous</c>.</exception>
    public Snapshot FindById(IReadOnlyList<Snapshot> snapshots)
    {
        var candidates = snapshots is SnapshotList list ? list.WithPrefix(new(Name)) : snapshots;
        var found = candidates.Where(snapshot => Names(snapshot.Id)).Take(2).ToList();
        return found switch
        {
            [var one] => one,
            [] => throw NotFound(snapshots),
            _ => throw Ambiguous(),
        };
    }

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
