using Holdfast.Blocks.Devices;
using Holdfast.Blocks.Nbd;
using Holdfast.Blocks.Overlays;
using Holdfast.Protection.Images;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Blocks.Disks;

/// <summary>One file of a disk. Its header is null if it is raw.</summary>
internal sealed record DiskLayer(StoredImage Image, string Format, ContainerHeader? Header);

/// <summary>The disk that a guest sees in a snapshot: a raw image, or a container file with its backing files.</summary>
public sealed class StoredDisk
{
    public const int SmallSector = 512;
    public const int LargeSector = 4096;

    private readonly IBlobSource _source;
    private readonly int? _sectorSize;

    private StoredDisk(IBlobSource source, List<DiskLayer> layers, int? sectorSize) =>
        (_source, Layers, _sectorSize) = (source, layers, sectorSize);

    public StoredImage Image => Layers[0].Image;

    public string Format => Layers[0].Format;

    public bool IsContainer => Format != ImageFormats.Raw;

    /// <summary>Gets the size of the disk. That of a raw image need not be a whole number of sectors.</summary>
    public long Length => Layers[0].Header?.Length ?? Image.Info.Length;

    /// <summary>Gets a text that is the same only for disks with the same content.</summary>
    public string Identity =>
        IsContainer ? string.Join('+', Layers.Select(layer => $"{layer.Image.Tree}:{layer.Format}")) : $"{Image.Tree}";

    internal IReadOnlyList<DiskLayer> Layers { get; }

    /// <exception cref="HoldfastException"><c>image.*</c>, or an error of the vault.</exception>
    public static async Task<StoredDisk> FindAsync(
        IBlobSource source,
        Snapshot snapshot,
        ImageOptions options,
        Action<string> warn,
        CancellationToken cancellationToken
    )
    {
        var image = await ImageDevice.FindImageAsync(source, snapshot, cancellationToken);
        var recorded = image.Info.Disk ?? ImageDescription.Unknown;
        // The disk of a VM role was read through qemu, so it is the guest's.
        var isRoleDisk = !image.HasSegmentTrees;
        var format = isRoleDisk ? ImageFormats.Raw : options.Format ?? recorded.Format;
        if (format is null && await GuessAsync(source, image, cancellationToken) is { } guess)
        {
            warn(
                $"Snapshot {snapshot.ShortId} looks like a {guess} file, but its backup recorded no format, "
                    + $"so its bytes are used as a raw disk. If it is a {guess} file, add --image-format {guess}."
            );
        }

        List<DiskLayer> layers = [await OpenLayerAsync(image, format)];
        while (layers[^1] is { Header.BackingName: not null, Image: var upper })
        {
            var lower =
                upper.Info.Disk?.BackingFile is { } path && layers.Count <= ImageDescription.MaxBackingFiles
                    ? await ImagePlace.FindAsync(source, snapshot.Tree, path, cancellationToken)
                    : null;
            if (lower is null)
                throw Undecodable("needs a backing file that is not in the snapshot");
            layers.Add(await OpenLayerAsync(lower, lower.Info.Disk?.Format));
        }

        return new(source, layers, options.SectorSize ?? recorded.SectorSize);

        async Task<DiskLayer> OpenLayerAsync(StoredImage file, string? fileFormat)
        {
            if (fileFormat is null or ImageFormats.Raw)
                return new(file, ImageFormats.Raw, null);
            var read = ReaderOf(source, file, cancellationToken);
            var header = await ContainerHeader.ReadAsync(fileFormat, read, file.Info.Length)
                ?? throw new HoldfastException(
                    ErrorKind.Invalid,
                    "image.wrong-format",
                    $"The image in snapshot {snapshot.ShortId} is not a {fileFormat} file.",
                    "Correct or remove --image-format."
                );
            return (header.Incomplete ?? header.Undecodable) is { } reason
                ? throw Undecodable(reason)
                : new(file, fileFormat, header);
        }

        HoldfastException Undecodable(string reason) =>
            new(
                ErrorKind.Conflict,
                "image.undecodable",
                $"The image in snapshot {snapshot.ShortId} cannot be used as a disk: it {reason}.",
                "Get the file with 'holdfast restore', and open it with its own tools."
            );
    }

    /// <summary>Returns the disk, padded to whole sectors. A container starts a qemu-storage-daemon.</summary>
    /// <param name="onError">Receives the cause of each failed request; NBD carries only EIO.</param>
    /// <exception cref="HoldfastException"><c>image.undecodable</c>, <c>qemu.*</c>, or an error of the vault.</exception>
    public async Task<ISparseImage> OpenAsync(
        Action<HoldfastException> onError,
        TimeProvider time,
        CancellationToken cancellationToken
    ) =>
        Layers[0].Header is null or { IsFlat: true }
            ? new ImageDevice(Image, _source, onError, Length, _sectorSize ?? SmallSector)
            : await ContainerDevice.OpenAsync(_source, Layers, onError, time, cancellationToken);

    /// <summary>Opens the disk for a guest, an initiator or a partition table, which all need its sector size.</summary>
    /// <inheritdoc cref="OpenAsync"/>
    public async Task<(ISparseImage Disk, int SectorSize)> OpenWithSectorSizeAsync(
        Action<HoldfastException> onError,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        var disk = await OpenAsync(onError, time, cancellationToken);
        try
        {
            return (disk, await FindSectorSizeAsync(disk, cancellationToken));
        }
        catch
        {
            await disk.DisposeAsync();
            throw;
        }
    }

    /// <summary>Returns the recorded sector size, or else the one that the place of a GPT header shows.</summary>
    private async Task<int> FindSectorSizeAsync(IBlockDevice opened, CancellationToken cancellationToken)
    {
        if (_sectorSize is { } known)
            return known;
        if (opened.Length % LargeSector != 0 || opened.Length < 2 * LargeSector)
            return SmallSector;
        var head = new byte[2 * LargeSector];
        try
        {
            await opened.ReadAsync(0, head, cancellationToken);
        }
        catch (BlockDeviceException error) when (error.InnerException is HoldfastException cause)
        {
            return VaultErrors.IsLoss(cause) ? SmallSector : throw cause;
        }

        return HasGptAt(LargeSector) && !HasGptAt(SmallSector) ? LargeSector : SmallSector;

        bool HasGptAt(int offset) => head.AsSpan(offset).StartsWith("EFI PART"u8);
    }

    internal static ReadImage ReaderOf(IBlobSource source, StoredImage image, CancellationToken cancellationToken)
    {
        var reader = new ImageReader(image, source);
        return async (offset, length) =>
        {
            var bytes = new byte[length];
            await reader.ReadAsync(offset, bytes, cancellationToken);
            return bytes;
        };
    }

    private static async Task<string?> GuessAsync(IBlobSource source, StoredImage image, CancellationToken token)
    {
        try
        {
            return await ContainerHeader.GuessFormatAsync(ReaderOf(source, image, token), image.Info.Length);
        }
        catch (HoldfastException error) when (VaultErrors.IsLoss(error))
        {
            return null; // The rest of a damaged image is still of use.
        }
    }
}
