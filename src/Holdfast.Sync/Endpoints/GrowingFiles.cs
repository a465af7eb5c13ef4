using System.Collections.Concurrent;
using Holdfast.Protection.Scanning;
using Holdfast.Sync.Deltas;
using Holdfast.Sync.Model;
using Holdfast.Sync.Scanning;
using Holdfast.Vault.Blobs;

namespace Holdfast.Sync.Endpoints;

/// <summary>
/// Tells a file that is appended to from one that is rewritten. After a read has failed, it samples the file's first and
/// last bytes. A file that still has them, and more, is growing.
/// </summary>
internal sealed class GrowingFiles
{
    private const int MaxFiles = 16384;
    private const int SampleLength = 16 << 10;

    private readonly ConcurrentDictionary<SyncPath, Sample> _samples = [];

    /// <summary>Notes a file that changed before or while it was read.</summary>
    public void Observe(SyncPath path, Descriptor file)
    {
        if (IsGrowing(path, file, DiskStat.Of(file).Identity.Size))
            return;
        if (_samples.Count >= MaxFiles)
            _samples.Clear();
        var now = DiskStat.Of(file).Identity;
        if (now.Size > 0 && Digest(file, now.Size) is { } digest)
            _samples[path] = new(now.Inode, now.Size, digest);
    }

    /// <summary>Whether the file has only been appended to since before it had this size.</summary>
    public bool IsGrowing(SyncPath path, Descriptor file, long size) =>
        _samples.TryGetValue(path, out var sample)
        && DiskStat.Of(file).Identity is var now
        && now.Inode == sample.Inode
        && sample.Size <= size
        && size <= now.Size
        && Digest(file, sample.Size) == sample.Digest;

    private static BlobId? Digest(Descriptor file, long size)
    {
        var length = (int)Math.Min(size, SampleLength);
        var bytes = new byte[2 * length];
        return
            FileExtents.TryRead(file, bytes.AsSpan(0, length), 0)
            && FileExtents.TryRead(file, bytes.AsSpan(length), size - length)
            ? BlobId.Of(bytes)
            : null;
    }

    private sealed record Sample(ulong Inode, long Size, BlobId Digest);
}
