namespace Holdfast.Blocks.Devices;

/// <summary>A disk that accepts concurrent requests. Overlapping requests complete in no defined order.</summary>
/// <remarks>
/// Callers keep requests within <see cref="Length"/>. A request that fails throws <see cref="BlockDeviceException"/>,
/// and the device remains usable. A read never substitutes zeroes for data that is unavailable.
/// </remarks>
public interface IBlockDevice : IAsyncDisposable
{
    long Length { get; }

    /// <summary>Gets the logical sector size that a guest or an initiator must be told.</summary>
    int SectorSize => 512;

    ValueTask ReadAsync(long offset, Memory<byte> buffer, CancellationToken cancellationToken);

    /// <summary>Writes data, which is durable only after a later <see cref="FlushAsync"/>.</summary>
    ValueTask WriteAsync(long offset, ReadOnlyMemory<byte> data, CancellationToken cancellationToken);

    /// <summary>Makes a range read as zeroes, and frees its space if possible.</summary>
    ValueTask ZeroAsync(long offset, long length, CancellationToken cancellationToken);

    /// <summary>Makes every completed write durable.</summary>
    ValueTask FlushAsync(CancellationToken cancellationToken);
}
