using Holdfast.Protection.Databases;
using Holdfast.Protection.Ranges;
using Holdfast.Protection.VirtualMachines;
using Holdfast.Vault.Blobs;

namespace Holdfast.Protection.Tests.Images;

/// <summary>The index still lists a lost blob, so only <see cref="IBlobSource.CanReuse"/> shows the loss.</summary>
[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class LostBlobTests
{
    private const int BlobSize = 64 << 10;

    [Fact]
    public void A_database_backup_takes_over_no_lost_blob()
    {
        IBlobSource parent = new QuietFiles(new DamagedIndex(BlobId.Of([1])), DateTimeOffset.UnixEpoch);

        Assert.False(parent.CanReuse(BlobKind.Data, BlobId.Of([1])));
        Assert.True(parent.CanReuse(BlobKind.Data, BlobId.Of([2])));
    }

    [Fact]
    public async Task A_backup_of_an_unchanged_guest_stores_only_the_lost_block_again()
    {
        var content = new byte[3 * BlobSize];
        new Random(1).NextBytes(content);
        BlobId[] blobs = [.. content.Chunk(BlobSize).Select(block => BlobId.Of(block))];
        var disk = new VmDiskRecord(1, "guest", 0, "/disk", "raw", content.Length, BlobSize, "first", 1, "crash");
        var stored = new MemoryBlobs();
        var backup = new VmDiskBackup(new DamagedIndex(blobs[1]), stored, disk, ReadAsync);

        await backup.RunIncrementalAsync([.. blobs], RangeSet.Empty, default);

        Assert.Equal([false, true, false], blobs.Select(blob => stored.TryGetLength(BlobKind.Data, blob, out _)));

        Task ReadAsync(long offset, Memory<byte> buffer, CancellationToken token)
        {
            content.AsMemory((int)offset, buffer.Length).CopyTo(buffer);
            return Task.CompletedTask;
        }
    }

    private sealed class DamagedIndex(BlobId lost) : IBlobSource
    {
        public bool TryGetLength(BlobKind kind, BlobId id, out int length)
        {
            length = BlobSize;
            return true;
        }

        public bool CanReuse(BlobKind kind, BlobId id) => id != lost;

        public Task<byte[]> LoadAsync(BlobKind kind, BlobId id, CancellationToken cancellationToken) =>
            throw new NotSupportedException();
    }
}
