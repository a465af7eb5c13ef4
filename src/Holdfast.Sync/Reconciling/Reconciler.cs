using Holdfast.Sync.Model;

namespace Holdfast.Sync.Reconciling;

/// <summary>
/// Decides what happens to one path, from its entries at two endpoints. Their version vectors carry the last common
/// state. A decision changes one side; if the other has to follow, the next decision says so.
/// </summary>
internal static class Reconciler
{
    /// <summary>Files of this size and more are transferred in the background and can be resumed.</summary>
    public const long LargeFileSize = 8 << 20;

    /// <param name="oneWayEnds">The sequence numbers up to which each journal predates the multi-way rule.</param>
    /// <param name="lacksOwners">The sides that cannot give files to other owners.</param>
    public static Decision Decide(
        SyncRule rule,
        Pair<SyncEntry> entries,
        Veto veto = Veto.None,
        Pair<long> oneWayEnds = default,
        Pair<bool> lacksOwners = default
    )
    {
        var (left, right) = entries;
        if (left.Kind == EntryKind.Excluded || right.Kind == EntryKind.Excluded)
            return new(Verdict.None);
        if (left.Kind == EntryKind.Unknown)
            return new(Verdict.Unknown, Side.Left);
        if (!left.Exists && rule is SyncRule.Copy or SyncRule.NewerOnly)
            return new(Verdict.None);
        if (right.Kind == EntryKind.Unknown)
            return new(Verdict.Unknown, Side.Right);

        // A one-way run may have been told to give the destination other owners or modes than the last one.
        if (
            left.Version == right.Version
            && HaveSameContent(left, right) != false
            && (rule == SyncRule.MultiWay || left.Metadata.EqualsExceptTime(right.Metadata))
        )
            return new(Verdict.None);

        return rule == SyncRule.MultiWay
            ? Exchange(entries, veto, oneWayEnds, lacksOwners)
            : Push(rule, left, right, veto);
    }

    /// <summary>Compares kind and content. Null means that it depends on a missing hash.</summary>
    public static bool? HaveSameContent(SyncEntry a, SyncEntry b) =>
        a.Kind switch
        {
            _ when a.Kind != b.Kind || a.Size != b.Size => false,
            EntryKind.Symlink => a.LinkTarget.Span.SequenceEqual(b.LinkTarget.Span),
            EntryKind.File when a.Size > 0 => a.Hash is null || b.Hash is null ? null : a.Hash == b.Hash,
            _ => true,
        };

    /// <summary>
    /// Whether a file of other content is an earlier version of the current one. A file that has returned to an
    /// earlier content before may alternate between a few, so only its time counts.
    /// </summary>
    public static bool IsEarlierVersion(SyncEntry incoming, SyncEntry current) =>
        (incoming.Kind, current.Kind) is (EntryKind.File, EntryKind.File)
        && (
            HasLaterTime(current, incoming)
            || (current.Earlier.Contains(incoming) && !current.Earlier.Contains(current))
        );

    // The source wins whatever the history, so an edit at the destination is repaired.
    private static Decision Push(SyncRule rule, SyncEntry source, SyncEntry destination, Veto veto)
    {
        if (!source.Exists && !destination.Exists)
            return new(Verdict.None);
        if (veto.HasFlag(Veto.Rejected))
            return new(Verdict.Skip);
        if (rule != SyncRule.Mirror && destination.Kind == EntryKind.Directory && source.Kind != EntryKind.Directory)
            return new(Verdict.Clash);

        return rule == SyncRule.NewerOnly && HasLaterTime(destination, source)
            ? new(Verdict.Skip)
            : Propagate(source, destination, Side.Right);
    }

    private static Decision Exchange(Pair<SyncEntry> entries, Veto veto, Pair<long> oneWayEnds, Pair<bool> lacksOwners)
    {
        // Passed on, a tombstone from the one-way history would look like a new deletion to a third endpoint.
        if (!entries.Left.Exists && !entries.Right.Exists && (IsFromOneWay(Side.Left) || IsFromOneWay(Side.Right)))
            return new(Verdict.None);

        var order = entries.Left.Version.Compare(entries.Right.Version);
        if (order is VersionOrder.Concurrent or VersionOrder.Equal)
            return Resolve();

        var older = order == VersionOrder.Newer ? Side.Right : Side.Left;
        var (incoming, current) = (entries[older.Other()], entries[older]);
        var predatesSwitch = IsFromOneWay(older.Other()) || (IsFromOneWay(older) && incoming.Kind == current.Kind);
        if (predatesSwitch && MayHaveBeenKept(current, incoming))
            return Resolve();

        var hasSurvivors = veto.HasFlag(older == Side.Left ? Veto.LeftContents : Veto.RightContents);
        if (hasSurvivors && current.Kind == EntryKind.Directory && incoming.Kind != EntryKind.Directory)
            return Resolve();
        if (!veto.HasFlag(Veto.Rejected))
            return Propagate(incoming, current, older);

        // The old entry is restored. A directory is never displaced, because its contents would go with it.
        return incoming.Kind == EntryKind.Directory
            ? Resolve()
            : new(Verdict.Put, older.Other(), incoming.Version, IsResolution: true);

        Decision Resolve() =>
            new ConflictResolver(entries, lacksOwners).Resolve(
                mayOverwrite: !veto.HasFlag(Veto.Rejected) && !IsFromOneWay(Side.Left) && !IsFromOneWay(Side.Right)
            );

        bool IsFromOneWay(Side side) => entries[side].Sequence > 0 && entries[side].Sequence <= oneWayEnds[side];
    }

    // Whether some one-way rule would leave the current entry in place.
    private static bool MayHaveBeenKept(SyncEntry current, SyncEntry incoming) =>
        current.Exists && (current.Kind != incoming.Kind || HasLaterTime(current, incoming));

    private static bool HasLaterTime(SyncEntry entry, SyncEntry other) =>
        entry.Kind is EntryKind.File or EntryKind.Symlink
        && entry.Metadata.ModifiedNanoseconds > other.Metadata.ModifiedNanoseconds;

    private static Decision Propagate(SyncEntry incoming, SyncEntry current, Side target)
    {
        var verdict = HaveSameContent(incoming, current) switch
        {
            false when LacksHash(incoming) && current.Earlier.HasLength(incoming.Size) => Verdict.NeedsHashes,
            false => incoming.Exists ? Verdict.Put : Verdict.Delete,
            null => WasProbablyRewritten(incoming, current) ? Verdict.Put : Verdict.NeedsHashes,
            _ when (incoming.LinkGroup == 0) != (current.LinkGroup == 0) => Verdict.Put,
            _ => HaveSameMetadata(incoming, current) ? Verdict.Record : Verdict.Metadata,
        };
        return new(verdict, target, incoming.Version);
    }

    public static bool HaveSameMetadata(SyncEntry a, SyncEntry b) =>
        a.Kind switch
        {
            EntryKind.Deleted => true,
            EntryKind.Directory => a.Metadata.EqualsExceptTime(b.Metadata),
            _ => a.Metadata.Equals(b.Metadata),
        };

    // Hashing a large file would hold up the plan, and its delta is small if the guess is wrong.
    private static bool WasProbablyRewritten(SyncEntry incoming, SyncEntry current) =>
        incoming.Size >= LargeFileSize
        && incoming.Metadata.ModifiedNanoseconds != current.Metadata.ModifiedNanoseconds
        && incoming.Version.Includes(current.Version);

    public static bool LacksHash(SyncEntry entry) => entry is { Kind: EntryKind.File, Hash: null };
}
