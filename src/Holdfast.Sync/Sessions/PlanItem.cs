using Holdfast.Sync.Model;
using Holdfast.Sync.Permissions;
using Holdfast.Sync.Reconciling;

namespace Holdfast.Sync.Sessions;

/// <summary>The order in which a plan is executed.</summary>
internal enum Phase : byte
{
    /// <summary>Directories and metadata, parents first.</summary>
    Structure,

    /// <summary>New files come before overwrites and deletions, which may remove the content that they reuse.</summary>
    Create,

    Overwrite,

    /// <summary>Children first.</summary>
    Delete,

    /// <summary>Files and symlinks that take the place of a directory that is now empty.</summary>
    ReplaceDirectory,
}

/// <summary>Both sides' entries for a path, and the decision about them.</summary>
/// <param name="Destination">The replica of the destination, under a one-way rule.</param>
internal sealed record Comparison(Pair<SyncEntry> Entries, Decision Decision, ReplicaId? Destination)
{
    public SyncEntry Current => Entries[Decision.Target];

    public SyncEntry Incoming => Entries[Decision.Target.Other()];

    public Pair<long> Sequences => new(Entries.Left.Sequence, Entries.Right.Sequence);

    public Loss Loss =>
        (Decision.Verdict, Current.Kind) switch
        {
            // A resolution loses nothing, unless it lets an edit replace content that the target had left alone.
            _ when !Current.Exists || (Decision.IsResolution && Decision.Parts.Content.IsEmpty) => Loss.None,
            (Verdict.Delete or Verdict.Put, EntryKind.Directory) => Loss.Directory,
            (Verdict.Delete, _) => Loss.Deleted,
            (Verdict.Put, _) when Current.Size > 0 && Reconciler.HaveSameContent(Incoming, Current) != true =>
                Incoming.Size == 0 ? Loss.Emptied
                : Reconciler.IsEarlierVersion(Incoming, Current) && !RepairsDestination ? Loss.Reverted
                : Loss.Overwritten,
            _ => Loss.None,
        };

    // A one-way rule is meant to overwrite what was written at its destination, however new that is.
    private bool RepairsDestination =>
        Destination is { } replica
        && Current.Version.CounterOf(replica) > 0
        && !Incoming.Version.Includes(Current.Version);

    /// <summary>Narrows what arrives. That is a new change, which then returns to the other side.</summary>
    public Comparison LimitedTo(EntryMetadata? limit)
    {
        var metadata = limit is null
            ? Incoming.Metadata
            : AccessIntersection.Of(Incoming.Metadata, limit, Incoming.Kind)
                ?? limit with
                {
                    ModifiedNanoseconds = Incoming.Metadata.ModifiedNanoseconds,
                };
        return metadata == Incoming.Metadata
            ? this
            : this with
            {
                Decision = Decision with { Metadata = metadata, IsResolution = true },
            };
    }

    /// <summary>Gets a digest that identifies this change in any session and on any link.</summary>
    public ulong Fingerprint =>
        Digest.Of([.. Current.Path.Bytes, 0, .. Current.Version.Bytes, 0, .. Incoming.Version.Bytes]);
}

/// <summary>One planned change. It is small, because a plan may hold one for every file.</summary>
internal sealed class PlanItem(Comparison comparison, Veto veto)
{
    public SyncPath Path { get; } = comparison.Current.Path;

    /// <summary>Gets the sequence numbers that the plan saw. Nothing else is ever executed.</summary>
    public Pair<long> Sequences { get; } = comparison.Sequences;

    public Verdict Verdict { get; } = comparison.Decision.Verdict;

    public Side Target { get; } = comparison.Decision.Target;

    public Veto Veto { get; } = veto;

    public bool KeepsBoth { get; } = comparison.Decision.KeepsBoth;

    /// <summary>Gets whether it deletes a version that the other side had and removed.</summary>
    public bool FollowsDeletion { get; } =
        comparison.Decision.Verdict == Verdict.Delete
        && comparison.Incoming.Version.Includes(comparison.Current.Version);

    /// <summary>Gets whether it narrows a directory that the other side has yet to narrow too.</summary>
    public bool NarrowsBothSides { get; } =
        comparison is { Decision.Metadata: not null, Current.Kind: EntryKind.Directory };

    /// <summary>Gets whether it brings back what the target removed without having seen its new permissions.</summary>
    public bool RevivesAccessChange { get; } =
        comparison is { Decision: { Verdict: Verdict.Put, IsResolution: true }, Current.Exists: false }
        && !comparison.Current.Version.Includes(comparison.Incoming.AccessVersion);

    /// <summary>Gets or sets the most that the new path may allow.</summary>
    public EntryMetadata? AccessLimit { get; set; }

    public bool TargetExists { get; } = comparison.Current.Exists;

    public EntryKind Kind { get; } = Subject(comparison).Kind;

    public long Size { get; } = Subject(comparison).Size;

    public Phase Phase { get; } =
        comparison.Decision.Verdict switch
        {
            Verdict.Delete => Phase.Delete,
            not Verdict.Put => Phase.Structure,
            _ when comparison.Incoming.Kind == EntryKind.Directory => Phase.Structure,
            _ when comparison.Current.Kind == EntryKind.Directory => Phase.ReplaceDirectory,
            _ => comparison.Current.Exists ? Phase.Overwrite : Phase.Create,
        };

    /// <summary>Gets or sets what the brake counts.</summary>
    public Loss Loss { get; set; } = comparison.Loss;

    public ulong Fingerprint { get; set; } = comparison.Loss == Loss.None ? 0 : comparison.Fingerprint;

    /// <summary>Gets or sets the entries, if the plan had room for them. Otherwise they are read again.</summary>
    public Comparison? Cached { get; set; }

    /// <summary>Gets or sets the deletion of a file with the same content, which this item performs as a rename.</summary>
    public PlanItem? MovedFrom { get; set; }

    /// <summary>Gets or sets whether it deletes a symlink that the plan creates under another name.</summary>
    public bool IsRenamedSymlink { get; set; }

    /// <summary>Gets the length of the content that has to arrive.</summary>
    public long Bytes => Verdict == Verdict.Put ? Size : 0;

    /// <summary>What the user sees of it; null if only an index changes.</summary>
    public SyncAction? ToAction(string endpoint, SyncPath? conflictCopy = null)
    {
        SyncActionKind? kind = Verdict switch
        {
            Verdict.Skip => SyncActionKind.Skip,
            Verdict.Metadata => SyncActionKind.Metadata,
            Verdict.Delete => SyncActionKind.Delete,
            not Verdict.Put => null,
            _ when MovedFrom is not null => SyncActionKind.Rename,
            _ when KeepsBoth => SyncActionKind.Conflict,
            _ => TargetExists ? SyncActionKind.Update : SyncActionKind.Create,
        };
        return kind is null ? null : new(kind.Value, endpoint, Path, Kind, Size, MovedFrom?.Path ?? conflictCopy);
    }

    private static SyncEntry Subject(Comparison comparison) =>
        comparison.Incoming.Exists ? comparison.Incoming : comparison.Current;
}
