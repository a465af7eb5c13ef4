using Holdfast.Sync.Model;
using Holdfast.Sync.Permissions;
using Holdfast.Sync.Scanning;
using static Holdfast.Sync.Reconciling.Reconciler;

namespace Holdfast.Sync.Reconciling;

/// <summary>
/// Settles two entries of which neither was derived from the other. Content and permissions are judged separately
/// (ADR 108). The result is a new event, so the target advances the merged version. Otherwise two pairs of endpoints
/// could give one version to different contents.
/// </summary>
internal readonly struct ConflictResolver(Pair<SyncEntry> entries, Pair<bool> lacksOwners)
{
    private SyncEntry Left => entries.Left;

    private SyncEntry Right => entries.Right;

    private VersionVector Merged => Left.Version.Merge(Right.Version);

    /// <param name="mayOverwrite">Whether content that one side left alone gives way to the other side's edit.</param>
    public Decision Resolve(bool mayOverwrite)
    {
        var same = HaveSameContent(Left, Right);
        if (same == true && HaveSameMetadata(Left, Right))
        {
            return new(Verdict.Record, Side.Right, Merged)
            {
                Parts = new(
                    Left.ContentVersion.Merge(Right.ContentVersion),
                    Left.AccessVersion.Merge(Right.AccessVersion)
                ),
            };
        }

        var editor = mayOverwrite && Left.Kind == Right.Kind ? Later(entry => entry.ContentVersion) : null;
        var keepsBoth = same != true && editor is null && Left.Exists && Right.Exists;

        // The hash names the conflict copy.
        if (same is null || (keepsBoth && (LacksHash(Left) || LacksHash(Right))))
            return new(Verdict.NeedsHashes);

        var winner = editor ?? (Compare(Left, Right) > 0 ? Side.Left : Side.Right);
        var verdict = same == true ? Verdict.Metadata : Verdict.Put;
        var decision = new Decision(verdict, winner.Other(), Merged, IsResolution: true, keepsBoth)
        {
            Parts = new(editor is null ? default : entries[winner].ContentVersion, default),
        };
        return Left.Kind == Right.Kind ? WithAccess(decision, entries[winner]) : decision;
    }

    // A total order that every endpoint computes alike.
    private static int Compare(SyncEntry a, SyncEntry b)
    {
        var order = Key(a).CompareTo(Key(b));
        if (order == 0)
            order = a is { Size: > 0, Hash: { } hash } ? hash.CompareTo(b.Hash!.Value) : 0;
        if (order == 0)
            order = a.LinkTarget.Span.SequenceCompareTo(b.LinkTarget.Span);
        return order != 0 ? order : a.Version.Bytes.SequenceCompareTo(b.Version.Bytes);

        static (int, long, bool) Key(SyncEntry entry) =>
            (Rank(entry), entry.Metadata.ModifiedNanoseconds, entry.Size > 0);

        static int Rank(SyncEntry entry) =>
            entry.Kind switch
            {
                EntryKind.Directory => 3,
                EntryKind.File => 2,
                EntryKind.Symlink => 1,
                _ => 0,
            };
    }

    private Decision WithAccess(Decision decision, SyncEntry winner)
    {
        var (access, version, isConflict) = ChooseAccess(winner);
        if (access is null)
            return new(Verdict.AccessClash);

        // What one side edited must not gain the privileges that the other gave to its own content.
        var metadata = access with { ModifiedNanoseconds = winner.Metadata.ModifiedNanoseconds };
        if (decision.Verdict == Verdict.Put && winner.Kind == EntryKind.File)
            metadata = MetadataReader.WithoutUnstoredPrivileges(metadata, winner.Metadata);

        var result = winner with { Metadata = metadata };
        var target = decision.Target;
        if (decision.Verdict == Verdict.Metadata && HaveSameMetadata(result, entries[target]))
            target = target.Other();
        return decision with
        {
            Target = target,
            Parts = decision.Parts with { Access = metadata.EqualsExceptTime(access) ? version : default },
            Metadata = HaveSameMetadata(result, entries[target.Other()]) ? null : metadata,
            IsAccessConflict = isConflict,
        };
    }

    private (EntryMetadata? Access, VersionVector Version, bool IsConflict) ChooseAccess(SyncEntry winner)
    {
        var (left, right) = (Left.Metadata, Right.Metadata);
        if (left.EqualsExceptTime(right))
            return (left, Left.AccessVersion.Merge(Right.AccessVersion), false);
        if (Later(entry => entry.AccessVersion) is { } side)
            return (entries[side].Metadata, entries[side].AccessVersion, false);
        if (winner.Kind == EntryKind.Symlink)
            return (winner.Metadata, default, false);

        if (lacksOwners.Left && (!lacksOwners.Right || left.Uid > right.Uid))
            left = AccessIntersection.WithOwnerOf(left, right);
        else if (lacksOwners.Right && (!lacksOwners.Left || right.Uid > left.Uid))
            right = AccessIntersection.WithOwnerOf(right, left);
        return (
            AccessIntersection.Of(left, right, winner.Kind),
            default,
            !Access(left).EqualsExceptTime(Access(right))
        );

        static EntryMetadata Access(EntryMetadata metadata) =>
            metadata.With(WindowsMetadata.Created, null).With(WindowsMetadata.Flags, null);
    }

    // The side that changed the part after it had seen the other side's last change to it.
    private Side? Later(Func<SyncEntry, VersionVector> part) =>
        (Left.Version.Includes(part(Right)), Right.Version.Includes(part(Left))) switch
        {
            (true, false) => Side.Left,
            (false, true) => Side.Right,
            _ => null,
        };
}
