using Holdfast.Sync.Model;
using Holdfast.Sync.Permissions;
using Holdfast.Sync.Reconciling;

namespace Holdfast.Sync.Selecting;

/// <summary>rsync's options, as a view of two entries. The reconciler then decides as usual (ADR 109).</summary>
public sealed record TransferRules(PathSelection Selection)
{
    private static readonly SyncProblem SkippedSymlink = new(
        "sync.symlink-skipped",
        "The symlink is skipped. Add -l or -a to copy it."
    );

    private static readonly SyncProblem Duplicate = new(
        "sync.duplicate-path",
        "It is skipped, because an earlier source has the same path."
    );

    public AccessOverride Access { get; init; } = new();

    public bool SkipsSymlinks { get; init; }

    /// <summary>Gets this source's claims, if other sources may supply the same paths.</summary>
    public SourceClaims? Claims { get; init; }

    /// <summary>Gets text that changes with the rules.</summary>
    public string Id => $"{Selection.Id} {Access}{(SkipsSymlinks ? " no symlinks" : "")}{Claims?.Id}";

    /// <summary>Returns the entries to reconcile, or the verdict if the rules alone decide.</summary>
    /// <param name="parent">The nearest directory above the path at the destination.</param>
    internal (Pair<SyncEntry> Entries, Verdict? Verdict) View(
        SyncRule rule,
        Pair<SyncEntry> entries,
        EntryMetadata? parent
    )
    {
        var (source, destination) = entries;
        var isHidden = IsHidden(source);

        // What cannot be read may be anything, so it is not taken for missing.
        if (
            rule == SyncRule.MultiWay ? isHidden || IsHidden(destination) : isHidden && source.Kind == EntryKind.Unknown
        )
            return (new(Excluded(source), Excluded(destination)), null);
        if (source.Kind == EntryKind.Deleted && Selection.Files?.IsListed(source.Path) == true)
            return (entries, Verdict.NotFound);

        if (isHidden)
            source = SyncEntry.Missing(source.Path) with { Sequence = source.Sequence };
        if (SkipsSymlinks && source.Kind == EntryKind.Symlink)
            return Skip(SkippedSymlink);
        if (IsPresent(source) && Claims?.TryClaim(Selection.WithPrefix(source.Path)) == false && source.Exists)
            return Skip(source.Kind == EntryKind.Directory ? null : Duplicate);
        if (rule == SyncRule.Mirror && source.Kind == EntryKind.Deleted && IsProtected(destination))
            return (entries, Verdict.Protected);
        if (source.Exists && Access is not { Uid: null, Gid: null, Umask: null })
        {
            var current = destination.Kind == source.Kind ? destination.Metadata : null;
            source = source with { Metadata = Access.Apply(source.Metadata, source.Kind, current, parent) };
        }

        return (new(source, destination), null);

        (Pair<SyncEntry>, Verdict?) Skip(SyncProblem? warning) =>
            (new(Excluded(source) with { Problem = warning }, Excluded(destination)), null);
    }

    private static SyncEntry Excluded(SyncEntry entry) => new() { Path = entry.Path, Kind = EntryKind.Excluded };

    private static bool MayBeDirectory(SyncEntry entry) => entry.Kind is EntryKind.Directory or EntryKind.Unknown;

    private static bool IsPresent(SyncEntry entry) => entry.Exists || entry.Problem is not null;

    private bool IsHidden(SyncEntry entry) => IsPresent(entry) && Selection.Hides(entry.Path, MayBeDirectory(entry));

    private bool IsProtected(SyncEntry entry) =>
        IsPresent(entry) && (entry.IsOnOtherFileSystem || Selection.Protects(entry.Path, MayBeDirectory(entry)));
}
