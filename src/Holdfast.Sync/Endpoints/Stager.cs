using System.Text;
using Holdfast.Linux.Native;
using Holdfast.Protection.Scanning;
using Holdfast.Sync.Deltas;
using Holdfast.Sync.Index;
using Holdfast.Sync.Model;
using Holdfast.Sync.Scanning;
using Holdfast.Vault.Blobs;

namespace Holdfast.Sync.Endpoints;

/// <summary>
/// Builds a batch's new files with their metadata, and makes them durable. It does not touch the tree.
/// </summary>
internal sealed class Stager(Replica replica, CancellationToken cancellationToken) : IDisposable
{
    private const long MinResumableSize = 2 << 20;

    private readonly Dictionary<SyncPath, StagingArea> _areas = [];
    private readonly AclInheritance _inheritance = new(replica);
    private bool _flushesEach;

    /// <summary>Describes the current file and the partial file of a path. What cannot be read is sent whole.</summary>
    public static ReadOnlyMemory<byte> Sign(Replica replica, SyncEntry incoming, CancellationToken cancellationToken)
    {
        if (incoming.Size < Signature.MinFileSize || incoming.Path.IsRoot || replica.Filter.Excludes(incoming.Path))
            return default;
        try
        {
            using var basis = replica.Root.TryOpenFile(incoming.Path);
            using var area =
                incoming.Size < MinResumableSize
                    ? null
                    : StagingArea.TryOpen(replica, replica.Read(index => index.VolumeOf(incoming.Path)));
            using var partial = area is null
                ? null
                : OwnDirectory.TryOpen(area, StagingArea.PartialName(incoming.Path), LibC.NonBlocking);
            return basis is null && partial is null ? default : Signature.Create(basis, partial, cancellationToken);
        }
        catch (LinuxError)
        {
            return default;
        }
    }

    public StagingArea AreaOf(SyncPath volume) =>
        _areas.TryGetValue(volume, out var area) ? area : _areas[volume] = new(replica, volume);

    public void Stage(List<BatchItem> items, IAsyncEnumerable<ContentBlock>? content)
    {
        _flushesEach =
            items.Count(item => item.NeedsCopy || item.Operation.Kind == OperationKind.Write)
            <= FileSync.MaxSingleFlushes;
        foreach (
            var item in items.Where(item =>
                item.Operation.Kind is not (OperationKind.SetMetadata or OperationKind.Delete)
            )
        )
            item.Result ??= CheckName(item);
        if (content is not null)
            Receive(items.Where(item => item.Operation.Kind == OperationKind.Write), content);
        foreach (var item in items.Where(item => item.Result is null))
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (item.NeedsCopy)
                Attempt(item, () => Copy(item, item.Origin!));
            else if (item.Operation.Kind is OperationKind.CreateDirectory or OperationKind.CreateSymlink)
                Attempt(item, () => CreateNode(item));
        }

        foreach (var (volume, area) in _areas.Where(pair => pair.Value.IsNative && !_flushesEach))
        {
            try
            {
                FileSync.FlushFileSystem(area.Directory);
            }
            catch (LinuxError error)
            {
                foreach (var item in items.Where(item => item.Volume == volume))
                    item.Result ??= SyncProblems.ResultOf(error);
            }
        }

        _flushesEach = true;
    }

    /// <summary>Returns null if the origin no longer matches its row.</summary>
    public StagedFile? Copy(BatchItem item, IndexRow origin)
    {
        using var source = replica.Root.TryOpenFile(origin.Path);
        if (source is null || DiskStat.Of(source).Identity != origin.Stat)
            return null;
        var area = AreaOf(item.Volume);
        return CreateFile(item, area.NewTemporary(), LibC.Exclusive, file =>
        {
            FileExtents.Copy(source, file, origin.Entry.Size, length =>
            {
                cancellationToken.ThrowIfCancellationRequested();
                area.ReserveSpace(length);
            });
            var hash = origin is { IsRacy: false, Entry.Hash: { } known }
                ? known
                : ContentDigest.Of(file, origin.Entry.Size, cancellationToken);
            return DiskStat.Of(source).Identity == origin.Stat ? hash : null;
        });
    }

    public void Dispose()
    {
        foreach (var area in _areas.Values)
            area.Dispose();
    }

    private static void Attempt(BatchItem item, Func<StagedFile?> stage)
    {
        try
        {
            if ((item.Staged = stage()) is null)
                item.Result = new(OperationOutcome.Stale);
        }
        catch (LinuxError error)
        {
            item.Result = SyncProblems.ResultOf(error);
        }
    }

    // A crash may have left the file with its final metadata, or as a second name of a file in the tree.
    private static bool PrepareResume(Location partial)
    {
        if (partial.TryStat() is not { } stat)
            return false;
        if (stat.Links > 1)
        {
            partial.Unlink();
            return false;
        }

        var blank = MetadataReader.Of(stat) with { Mode = OwnDirectory.FileMode };
        MetadataApplier.Apply(partial, stat.Identity.Inode, blank);
        return true;
    }

    private OperationResult? CheckName(BatchItem item)
    {
        try
        {
            return
                (item.Volume.IsRoot && replica.Root.IsNative) || NameProbe.IsKept(AreaOf(item.Volume), item.Path.Name)
                ? null
                : SyncProblems.Failed(SyncProblems.NameRefused);
        }
        catch (LinuxError error)
        {
            return SyncProblems.ResultOf(error);
        }
    }

    private void Receive(IEnumerable<BatchItem> writes, IAsyncEnumerable<ContentBlock> content)
    {
        using var reader = new BlockReader(content, cancellationToken);
        using var decoder = new DeltaDecoder(reader, cancellationToken);
        foreach (var item in writes)
        {
            if (item.Result is null)
                Attempt(item, () => Receive(item, decoder));
            if (decoder.FinishFile() is { Kind: RecordKind.Unreadable } last)
            {
                var cause = string.Concat(Encoding.UTF8.GetString(last.Payload.Span).Where(c => !char.IsControl(c)));
                item.Result = new(OperationOutcome.SourceFailed, Problem: new(SyncProblems.UnreadableCode, cause));
            }
        }

        reader.ExpectEnd();
    }

    private StagedFile? Receive(BatchItem item, DeltaDecoder decoder)
    {
        var area = AreaOf(item.Volume);
        var partial = item.Entry.Size >= MinResumableSize ? area.TryClaimPartial(item.Path) : null;
        var isResumed = partial is { } leftover && PrepareResume(leftover);
        Descriptor? basis = null;
        try
        {
            return CreateFile(
                item,
                partial ?? area.NewTemporary(),
                isResumed ? 0 : LibC.Exclusive,
                file =>
                    decoder.Decode(
                        file,
                        item.Entry.Size,
                        () => basis ??= replica.Root.TryOpenFile(item.Path),
                        area.ReserveSpace,
                        isResumed
                    ),
                isResumable: partial is not null
            );
        }
        finally
        {
            basis?.Dispose();
        }
    }

    private StagedFile? CreateFile(
        BatchItem item,
        Location location,
        int flags,
        Func<Descriptor, BlobId?> fill,
        bool isResumable = false
    )
    {
        var keep = false;
        try
        {
            BlobId? hash;
            SyncProblem? warning;
            var volume = AreaOf(item.Volume).Volume;
            if (volume.IsShare && flags == LibC.Exclusive)
            {
                _inheritance.Create(item.Entry, location);
                flags = 0;
            }

            using (var file = location.Open(LibC.ReadWrite | LibC.Create | flags, OwnDirectory.FileMode))
            {
                if ((hash = fill(file)) is null || (item.Entry.Hash ?? hash) != hash)
                    return null;

                // On a network mount, an undetected writer may have the old file open, so it is always kept.
                var isNative = volume.IsNative;
                if (isNative && item.AppendBase is { } old)
                    item.IsAppend =
                        old.Hash
                        == (old.Size == item.Entry.Size ? hash : ContentDigest.Of(file, old.Size, cancellationToken));

                // A file server sets the mtime when cached data reaches it.
                if (!isNative)
                    FileSync.Flush(file);
                warning =
                    volume.IsSmb && item.Entry.Metadata.Find(WindowsMetadata.Acl) is null
                        ? KeepAcl(item.Path, file)
                        : null;
                warning = MetadataApplier.ApplyToNew(file, item.Entry.Metadata, replica.NarrowsLostGroups) ?? warning;
                if (_flushesEach || !isNative)
                    FileSync.Flush(file);
            }

            var staged = Describe(location, item.Entry with { Hash = hash }, warning, volume);
            keep = true;
            return staged;
        }
        catch (Exception error) when (error is not LinuxError)
        {
            // The stream broke.
            keep = isResumable;
            throw;
        }
        finally
        {
            if (!keep)
                location.Discard();
        }
    }

    private SyncProblem? KeepAcl(SyncPath path, Descriptor file)
    {
        using var replaced = OwnDirectory.TryOpen(replica.Root.Directory, path.ToText(), LibC.PathOnly);
        return replaced is not null && DiskStat.Of(replaced).Kind == EntryKind.File
            ? WindowsMetadataApplier.KeepAcl(replaced, file)
            : null;
    }

    private StagedFile CreateNode(BatchItem item)
    {
        var area = AreaOf(item.Volume);
        var (location, metadata) = (area.NewTemporary(), item.Entry.Metadata);
        area.ReserveSpace(0);
        try
        {
            if (item.Entry.Kind == EntryKind.Symlink)
                location.CreateSymlink(item.Entry.LinkTarget.Span);
            else if (area.Volume.IsShare)
                _inheritance.Create(item.Entry, location);
            else if (!location.TryCreateDirectory(OwnDirectory.DirectoryMode))
                throw new LinuxError(Errno.Exists, "mkdir");

            // Only root can rename a read-only directory into another parent. The final mode follows the rename.
            if (item.Entry.Kind == EntryKind.Directory && !Environment.IsPrivilegedProcess)
                metadata = metadata with { Mode = metadata.Mode | MetadataApplier.OwnerAccess };
            return Describe(
                location,
                item.Entry,
                MetadataApplier.Apply(location, location.Stat().Identity.Inode, metadata, replica.NarrowsLostGroups),
                area.Volume
            );
        }
        catch
        {
            location.Discard();
            throw;
        }
    }

    private StagedFile Describe(Location location, SyncEntry entry, SyncProblem? warning, VolumeStat volume)
    {
        try
        {
            var stat = location.Stat();
            var observed =
                entry.Metadata.Attributes.Count == 0 && !volume.IsShare
                    ? MetadataReader.Of(stat)
                    : MetadataReader.Read(location, stat);
            return new(location, IndexRow.Of(entry, stat, observed, replica.Root.FileId(stat)), warning);
        }
        catch (LinuxError error) when (error.Number == Errno.AccessDenied && volume.IsSmb)
        {
            throw new LinuxError(error.Number, "read the copy", "its Windows ACL does not admit the mount's account");
        }
    }
}
