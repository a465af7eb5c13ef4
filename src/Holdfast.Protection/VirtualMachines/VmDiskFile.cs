using Holdfast.Linux.Qemu;
using Holdfast.Protection.Backups;
using Holdfast.Protection.Images;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.VirtualMachines;

/// <summary>Converts between a disk's blobs, none where it is zero, and an ordinary file in the disk's format.</summary>
public static class VmDiskFile
{
    /// <summary>Saves what the file needs besides the disk's blobs.</summary>
    public static async Task<PreparedContent> SaveAsync(
        IBlobSink sink,
        VmDiskRecord disk,
        BlobId[] blobs,
        BackupCounts counts,
        CancellationToken cancellationToken
    )
    {
        List<BlobId> content = [];
        if (disk.Format == DiskImage.Qcow2)
        {
            var file = new Qcow2File(disk, Array.ConvertAll(blobs, blob => !blob.IsNone));
            foreach (var cluster in file.Metadata())
                content.Add(await SaveBlobAsync(cluster));
            content.AddRange(blobs.Where(blob => !blob.IsNone));
            return new(content, file.Length, counts);
        }

        var layout = disk.Layout;
        foreach (var (segment, part) in blobs.Chunk((int)(layout.SegmentSize / layout.BlobSize)).Index())
            content.AddRange(SegmentContent.Encode(layout, segment, part));
        foreach (var length in ZeroLengths(disk).Where(length => content.Contains(ZeroBlobs.IdOf(length))))
            await SaveBlobAsync(ZeroBlobs.Content(length));
        return new(content, disk.Length, counts);

        async Task<BlobId> SaveBlobAsync(ReadOnlyMemory<byte> bytes)
        {
            var saved = await sink.SaveAsync(BlobKind.Data, bytes, cancellationToken);
            counts.AddBlob(BlobKind.Data, saved, bytes.Length);
            return saved.Id;
        }
    }

    /// <param name="root">The tree of the snapshot that has the record.</param>
    /// <exception cref="HoldfastException"><c>image.damaged</c>, or an error of the vault.</exception>
    public static async Task<BlobId[]> LoadAsync(
        IBlobSource source,
        BlobId root,
        VmDiskRecord disk,
        CancellationToken cancellationToken
    )
    {
        try
        {
            Node? node = null;
            foreach (var name in disk.Path.Split('/', StringSplitOptions.RemoveEmptyEntries))
            {
                var tree = node is null ? root : node.Subtree ?? throw new InvalidDataException();
                node = (await Tree.LoadAsync(source, tree, cancellationToken)).Find(name);
                if (node is null)
                    break;
            }

            var content = node?.Content ?? throw new InvalidDataException();
            return disk.Format == DiskImage.Qcow2
                ? (await Qcow2File.ReadAsync(source, disk, content, cancellationToken)).BlobsOf(content)
                : BlobsOfRaw(disk, content);
        }
        catch (InvalidDataException)
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "image.damaged",
                $"The disk {ByteText.ToPrintable(disk.Path)} is missing from its snapshot, or has lost data.",
                "Run 'holdfast vault check', and use another snapshot."
            );
        }
    }

    /// <summary>Whether a blob is one of the runs of zeros into which backups cut a hole.</summary>
    public static bool IsHole(BlobId id, int length) =>
        int.IsPow2(length) && length <= ZeroBlobs.LongRun && id == ZeroBlobs.IdOf(length);

    private static int[] ZeroLengths(VmDiskRecord disk) =>
        [ZeroBlobs.LongRun, disk.BlobSize, disk.LengthOfBlob(disk.Blobs - 1)];

    private static BlobId[] BlobsOfRaw(VmDiskRecord disk, IReadOnlyList<BlobId> content)
    {
        var zeroes = Array.ConvertAll(ZeroLengths(disk), ZeroBlobs.IdOf);
        var (blobs, at) = (new BlobId[disk.Blobs], 0);
        foreach (var id in content)
        {
            if (at >= blobs.Length)
                throw new InvalidDataException();
            if (!zeroes.Contains(id))
                blobs[at] = id;
            at += id == zeroes[0] ? ZeroBlobs.LongRun / disk.BlobSize : 1;
        }

        return at == blobs.Length ? blobs : throw new InvalidDataException();
    }
}
