using Holdfast.Blocks.Devices;
using Holdfast.Blocks.Nbd;
using Holdfast.Linux.Native;
using Holdfast.Protection.Images;
using Holdfast.Protection.VirtualMachines;
using Holdfast.Protection.Volumes;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Blocks.Overlays;

/// <summary>An image in a vault as a read-only disk, padded with zeroes to a whole number of sectors.</summary>
/// <param name="onError">Receives the cause of each failed request; NBD carries only EIO.</param>
/// <param name="length">How much of the image is the disk; null for all of it.</param>
internal sealed class ImageDevice(
    StoredImage image,
    IBlobSource source,
    Action<HoldfastException> onError,
    long? length = null,
    int sectorSize = 512
) : ISparseImage
{
    private readonly ImageReader _reader = new(image, source);

    public long Length { get; } = ((length ?? image.Info.Length) + sectorSize - 1) / sectorSize * sectorSize;

    /// <exception cref="HoldfastException"><c>image.not-one</c>, or an error of the vault.</exception>
    public static async Task<StoredImage> FindImageAsync(
        IBlobSource source,
        Snapshot snapshot,
        CancellationToken token
    ) =>
        await VmSnapshot.FindImageAsync(source, snapshot, token)
        ?? await ImageSnapshot.FindAsync(source, snapshot, token)
        ?? throw new HoldfastException(
            ErrorKind.Invalid,
            "image.not-one",
            $"Snapshot {snapshot.ShortId} is not a volume image, so it cannot be used as a disk.",
            "Choose a snapshot made with 'holdfast backup --image', or one of a running VM role. For files, use 'holdfast mount'."
        );

    public async ValueTask ReadAsync(long offset, Memory<byte> buffer, CancellationToken cancellationToken)
    {
        try
        {
            var filled = await _reader.ReadAsync(offset, buffer, cancellationToken);
            buffer.Span[filled..].Clear();
        }
        catch (HoldfastException error)
        {
            throw Failed(error);
        }
    }

    public async ValueTask<(long Length, bool IsZero)> GetExtentAsync(
        long offset,
        long limit,
        CancellationToken cancellationToken
    )
    {
        if (offset >= _reader.Length)
            return (limit, true);
        try
        {
            var (run, isZero) = await _reader.GetExtentAsync(offset, limit, cancellationToken);

            // The padding joins the last extent, because QEMU rounds extents to sectors.
            return (offset + run == _reader.Length ? limit : run, isZero);
        }
        catch (HoldfastException error)
        {
            throw Failed(error);
        }
    }

    public ValueTask WriteAsync(long offset, ReadOnlyMemory<byte> data, CancellationToken cancellationToken) =>
        ValueTask.FromException(ReadOnly());

    public ValueTask ZeroAsync(long offset, long length, CancellationToken cancellationToken) =>
        ValueTask.FromException(ReadOnly());

    public ValueTask FlushAsync(CancellationToken cancellationToken) => ValueTask.CompletedTask;

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    internal static BlockDeviceException ReadOnly() => new(Errno.ReadOnlyFileSystem, "A snapshot is read-only.");

    private BlockDeviceException Failed(HoldfastException error)
    {
        onError(error);
        return new(Errno.InputOutput, error.Message, error);
    }
}
