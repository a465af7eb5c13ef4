using Holdfast.Blocks.Devices;
using Holdfast.Linux.Native;

namespace Holdfast.Blocks.Overlays;

/// <summary>
/// A disk whose writes wait for space. A guest's file system is damaged if only some of its writes fail, and a guest
/// has no session that could end. The caller keeps ownership of the disk.
/// </summary>
internal sealed class WaitingDisk(IBlockDevice disk, TimeProvider time) : IBlockDevice
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(500);

    public long Length => disk.Length;

    public int SectorSize => disk.SectorSize;

    public ValueTask ReadAsync(long offset, Memory<byte> buffer, CancellationToken cancellationToken) =>
        disk.ReadAsync(offset, buffer, cancellationToken);

    public ValueTask WriteAsync(long offset, ReadOnlyMemory<byte> data, CancellationToken cancellationToken) =>
        RetryAsync(() => disk.WriteAsync(offset, data, cancellationToken), cancellationToken);

    public ValueTask ZeroAsync(long offset, long length, CancellationToken cancellationToken) =>
        RetryAsync(() => disk.ZeroAsync(offset, length, cancellationToken), cancellationToken);

    public ValueTask FlushAsync(CancellationToken cancellationToken) =>
        RetryAsync(() => disk.FlushAsync(cancellationToken), cancellationToken);

    public ValueTask DisposeAsync() => default;

    private async ValueTask RetryAsync(Func<ValueTask> request, CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                await request();
                return;
            }
            catch (BlockDeviceException error) when (error.Errno == Errno.NoSpace)
            {
                await Task.Delay(RetryInterval, time, cancellationToken);
            }
        }
    }
}
