using Holdfast.Sync.Index;
using Holdfast.Sync.Model;
using Holdfast.Sync.Scanning;

namespace Holdfast.Sync.Endpoints;

/// <summary>
/// Finds metadata that only a new file may get, because a user may have the existing one open or linked elsewhere.
/// </summary>
internal static class PrivilegeChange
{
    private const uint SetIds = (uint)(UnixFileMode.SetUser | UnixFileMode.SetGroup);

    public static bool NeedsNewFile(IndexRow row, SyncEntry entry, TreeRoot root)
    {
        var (current, wanted) = (row.OnDisk, entry.Metadata);
        if (row.Kind != EntryKind.File || entry.Kind != EntryKind.File || row.Entry.Metadata == wanted)
            return false;
        var held = (current.Uid, current.Gid) == (wanted.Uid, wanted.Gid) ? current : EntryMetadata.None;
        if (
            (wanted.Mode & SetIds & ~held.Mode) != 0
            || wanted.Attributes.Any(own =>
                own.Name == MetadataReader.Capability && !MetadataReader.Contains(held, own)
            )
        )
            return true;

        // Copies would separate names that are linked on both sides.
        return current.Uid != wanted.Uid
            && Environment.IsPrivilegedProcess
            && root.IsNative
            && (row.Entry.LinkGroup == 0 || entry.LinkGroup == 0);
    }
}
