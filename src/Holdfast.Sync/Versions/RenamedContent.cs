using Holdfast.Linux.Native;
using Holdfast.Protection.Scanning;
using Holdfast.Sync.Deltas;
using Holdfast.Sync.Endpoints;
using Holdfast.Sync.Model;
using Holdfast.Sync.Scanning;

namespace Holdfast.Sync.Versions;

/// <summary>
/// Finds the content of a file that a sync renamed: under its new name, among that name's kept versions, or where later
/// runs moved it. Only a copy with the recorded hash counts.
/// </summary>
internal sealed class RenamedContent(TreeRoot root)
{
    private ILookup<SyncPath, (VersionSlot Slot, VersionRecord Record)>? _records;

    /// <summary>Creates a durable copy with the former metadata. Returns false if the content is gone.</summary>
    public bool TryCopy(FormerEntry former, Location target, out SyncProblem? warning)
    {
        warning = null;
        foreach (var open in Candidates(former.MovedTo, []))
        {
            using var source = open();
            if (
                source is null
                || DiskStat.Of(source) is not { Kind: EntryKind.File } stat
                || stat.Identity.Size != former.Size
            )
                continue;

            target.Unlink();
            using var copy = target.Open(LibC.ReadWrite | LibC.Create | LibC.Exclusive, OwnDirectory.FileMode);
            FileExtents.Copy(source, copy, former.Size, _ => { });
            if (ContentDigest.Of(copy, former.Size, CancellationToken.None) is not { } hash || hash != former.Hash)
                continue;
            warning = MetadataApplier.ApplyToNew(copy, former.Metadata);
            FileSync.Flush(copy);
            return true;
        }

        return false;
    }

    private IEnumerable<Func<Descriptor?>> Candidates(SyncPath path, HashSet<SyncPath> seen)
    {
        if (path.IsRoot || !seen.Add(path))
            yield break;
        yield return () => root.TryOpenFile(path);

        _records ??= VersionStore.ReadRecords(root).ToLookup(one => one.Record.Path);
        foreach (var (slot, record) in _records[path])
        {
            var name = $"{VersionStore.PathOf(record.Volume)}/{slot.Bucket}/{slot.FileName}";
            if (record.Former is null)
                yield return () => OwnDirectory.TryOpen(root.Directory, name, LibC.NonBlocking);
            foreach (var open in Candidates(record.Former?.MovedTo ?? SyncPath.Root, seen))
                yield return open;
        }
    }
}
