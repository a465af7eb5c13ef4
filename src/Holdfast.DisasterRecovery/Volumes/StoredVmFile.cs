using Holdfast.Linux.Qemu;
using Holdfast.Protection.Images;
using Holdfast.Protection.Patterns;
using Holdfast.Protection.VirtualMachines;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Snapshots;
using Holdfast.Vault.Trees;

namespace Holdfast.DisasterRecovery.Volumes;

/// <summary>A file of a VM in a snapshot.</summary>
/// <param name="DataBytes">Its size without holes.</param>
internal sealed record StoredVmFile(long Bytes, long DataBytes, DateTimeOffset Modified)
{
    /// <summary>Gets why it is no usable disk, to follow "it".</summary>
    public string? Problem { get; init; }

    /// <summary>Gets the absolute path of the file that supplies the blocks it lacks.</summary>
    public string? BackingFile { get; init; }

    /// <summary>Reads those of some files that a snapshot has, and the chains of their backing files.</summary>
    public static async Task<Dictionary<string, StoredVmFile>> ReadAllAsync(
        AvailableBlobs vault,
        Snapshot snapshot,
        IEnumerable<string> paths,
        CancellationToken cancellationToken
    )
    {
        Dictionary<string, StoredVmFile> found = [];
        var pending = new Queue<DiskImage>(paths.Select(DiskImage.FromName));
        while (pending.TryDequeue(out var image))
        {
            if (
                found.ContainsKey(image.Path)
                || await VmSnapshot.FindFileAsync(vault, snapshot, image.Path, cancellationToken) is not { } node
            )
                continue;
            var file = found[image.Path] = Measure(vault, node);
            if (file.Problem is not null || image.Format != DiskImage.Qcow2)
                continue;

            var header = await ReadHeaderAsync(vault, node, cancellationToken);
            var backing = header?.BackingName is { } name
                ? PathParts.Clean(Path.Combine(PathParts.Parent(image.Path), name))
                : null;
            found[image.Path] = file with
            {
                Problem = header is null ? "is not a qcow2 image" : header.Incomplete,
                BackingFile = backing,
            };
            if (backing is not null)
                pending.Enqueue(new(backing, header!.BackingFormat ?? DiskImage.FromName(backing).Format));
        }

        return found;
    }

    private static StoredVmFile Measure(AvailableBlobs vault, Node node)
    {
        var (data, isComplete) = (0L, true);
        foreach (var id in node.Content ?? [])
        {
            if (!vault.TryGetLength(BlobKind.Data, id, out var length))
                isComplete = false;
            else if (!VmDiskFile.IsHole(id, length))
                data += length;
        }

        return new((long)node.Size, data, node.ModifiedAt.ToDateTimeOffset())
        {
            Problem = isComplete ? null : "refers to data that the vault lacks",
        };
    }

    private static Task<ContainerHeader?> ReadHeaderAsync(AvailableBlobs vault, Node node, CancellationToken token)
    {
        return ContainerHeader.ReadAsync(DiskImage.Qcow2, ReadAsync, (long)node.Size);

        async Task<byte[]> ReadAsync(long offset, int length)
        {
            using var start = new MemoryStream();
            foreach (var id in (node.Content ?? []).TakeWhile(_ => start.Length < offset + length))
                start.Write(await vault.LoadAsync(BlobKind.Data, id, token));
            start.SetLength(offset + length);
            return start.ToArray()[(int)offset..];
        }
    }
}
