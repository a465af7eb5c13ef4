using Holdfast.Sync.Accounts;
using Holdfast.Sync.Model;
using Holdfast.Sync.Permissions;
using Holdfast.Sync.Scanning;

namespace Holdfast.Sync.Index;

/// <summary>An entry, and what the disk looked like when it was recorded.</summary>
/// <param name="Entry">The last known entry, also while the path is unknown.</param>
internal sealed record IndexRow(SyncEntry Entry)
{
    public StatIdentity Stat { get; init; }

    /// <summary>Gets a number that all names of one file share.</summary>
    public long FileId { get; init; }

    /// <summary>Gets the metadata on disk if the entry's could not be stored exactly; otherwise null.</summary>
    public EntryMetadata? Observed { get; init; }

    /// <summary>Gets why the path cannot be examined at present, or null.</summary>
    public SyncProblem? Unknown { get; init; }

    /// <summary>Gets a number for the file system that is mounted on the directory, or 0 if there is none.</summary>
    public long MountId { get; init; }

    public bool IsMount => MountId != 0;

    /// <summary>Gets whether the content may differ from the hash although the stat identity is the same.</summary>
    public bool IsRacy { get; init; }

    public SyncPath Path => Entry.Path;

    public EntryMetadata OnDisk => Observed ?? Entry.Metadata;

    /// <summary>Gets whether its permissions can change while the stat identity stays: Samba reports no ctime.</summary>
    public bool HasWindowsAcl => OnDisk.Attributes.Count > 0 && OnDisk.Find(WindowsMetadata.Acl) is not null;

    public bool HasUnstoredAcl =>
        Observed is { } observed
        && Entry.Metadata.Attributes.Any(attribute =>
            (
                MetadataReader.IsAcl(attribute)
                || MetadataReader.IsForeignAcl(attribute.Name)
                || attribute.Name == Substitute.AttributeName
            ) && observed.Find(attribute.Name) is null
        );

    public EntryKind Kind => Unknown is null ? Entry.Kind : EntryKind.Unknown;

    public static IndexRow Of(SyncEntry entry, in DiskStat stat, EntryMetadata observed, long fileId)
    {
        var metadata = AccessOverride.Resolve(entry.Metadata, observed);
        var linkGroup = stat.Kind == EntryKind.File && stat.Links > 1 ? fileId : 0;
        return new(entry with { Metadata = metadata, LinkGroup = linkGroup })
        {
            Stat = stat.Identity,
            FileId = fileId,
            Observed = observed == metadata ? null : observed,
        };
    }

    /// <summary>The row to record for a local change. A part that did not change keeps its version.</summary>
    public IndexRow AsChanged(SyncEntry? before, bool hasSameContent)
    {
        var metadata =
            Observed is not null && Entry.Kind == EntryKind.File
                ? MetadataReader.WithoutUnstoredPrivileges(Entry.Metadata, Observed)
                : Entry.Metadata;
        var parts =
            before?.Kind == Entry.Kind
                ? new PartVersions(
                    hasSameContent ? before.ContentVersion : default,
                    metadata.EqualsExceptTime(before.Metadata) ? before.AccessVersion : default
                )
                : default;
        return this with { Entry = Entry with { Metadata = metadata, Parts = parts } };
    }

    /// <summary>The entry as sessions see it.</summary>
    public SyncEntry ToEntry() => Unknown is null ? Entry : AsUnknown(Unknown);

    public SyncEntry AsUnknown(SyncProblem problem) =>
        new()
        {
            Path = Path,
            Kind = EntryKind.Unknown,
            Version = Entry.Version,
            Sequence = Entry.Sequence,
            Problem = problem,
        };
}
