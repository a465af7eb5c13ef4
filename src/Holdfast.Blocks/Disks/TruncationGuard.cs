using Holdfast.Blocks.Devices;
using Holdfast.Blocks.Nbd;
using Holdfast.Blocks.Overlays;
using Holdfast.Linux.Native;

namespace Holdfast.Blocks.Disks;

/// <summary>Extends a container file with unreadable space, because qemu reads a cluster past the end as zeroes.</summary>
/// <remarks>The last cluster of an intact file can be short, so it is padded.</remarks>
internal sealed class TruncationGuard(ImageDevice file, int clusterSize, Action<HoldfastException> onError)
    : ISparseImage
{
    private readonly long _end = (file.Length + clusterSize - 1) / clusterSize * clusterSize;

    public long Length => 1L << 56;

    public ValueTask ReadAsync(long offset, Memory<byte> buffer, CancellationToken cancellationToken)
    {
        // qemu looks for a VMDK's descriptor with one long read from the first or second sector.
        if (offset + buffer.Length <= _end || offset <= StoredDisk.SmallSector)
            return file.ReadAsync(offset, buffer, cancellationToken);
        var error = new HoldfastException(
            ErrorKind.Conflict,
            "image.undecodable",
            $"The image file was truncated before its backup: it has {file.Length} bytes, but refers to data after them.",
            "Choose an older snapshot, or get the file with 'holdfast restore' and examine it with 'qemu-img check'."
        );
        onError(error);
        return ValueTask.FromException(new BlockDeviceException(Errno.InputOutput, error.Message, error));
    }

    public ValueTask<(long Length, bool IsZero)> GetExtentAsync(
        long offset,
        long limit,
        CancellationToken cancellationToken
    ) =>
        offset < _end
            ? file.GetExtentAsync(offset, Math.Min(limit, _end - offset), cancellationToken)
            : new((limit, false));

    public ValueTask WriteAsync(long offset, ReadOnlyMemory<byte> data, CancellationToken cancellationToken) =>
        file.WriteAsync(offset, data, cancellationToken);

    public ValueTask ZeroAsync(long offset, long length, CancellationToken cancellationToken) =>
        file.ZeroAsync(offset, length, cancellationToken);

    public ValueTask FlushAsync(CancellationToken cancellationToken) => default;

    public ValueTask DisposeAsync() => file.DisposeAsync();
}
