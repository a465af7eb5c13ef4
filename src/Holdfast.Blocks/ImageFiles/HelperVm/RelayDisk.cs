using Holdfast.Blocks.Devices;
using Holdfast.Blocks.Nbd;
using Holdfast.Blocks.Overlays;

namespace Holdfast.Blocks.ImageFiles.HelperVm;

/// <summary>The commands that are connected to a helper VM. Each of them serves all its disks.</summary>
internal sealed class DiskSources
{
    private readonly Lock _lock = new();
    private readonly List<NbdClient[]> _sources = [];
    private TaskCompletionSource _added = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Adds a command, or makes it the first to be asked.</summary>
    public void Prefer(NbdClient[] source)
    {
        lock (_lock)
        {
            _sources.Remove(source);
            _sources.Insert(0, source);
            _added.SetResult();
            _added = new(TaskCreationOptions.RunContinuationsAsynchronously);
        }
    }

    public void Remove(NbdClient[] source)
    {
        lock (_lock)
            _sources.Remove(source);
    }

    /// <summary>Returns the first command, and waits for one if there is none.</summary>
    public async ValueTask<NbdClient[]> FirstAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            Task added;
            lock (_lock)
            {
                if (_sources is [var first, ..])
                    return first;
                added = _added.Task;
            }

            await added.WaitAsync(cancellationToken);
        }
    }
}

/// <summary>A disk of a helper VM, read through a command. So the helper needs no password, lock or pin.</summary>
/// <param name="onError">Called when the vault could not supply data.</param>
internal sealed class RelayDisk(DiskSources sources, int index, long length, Action onError) : IBlockDevice
{
    public long Length => length;

    public async ValueTask ReadAsync(long offset, Memory<byte> buffer, CancellationToken cancellationToken)
    {
        while (true)
        {
            var source = await sources.FirstAsync(cancellationToken);
            try
            {
                await source[index].ReadAsync(offset, buffer, cancellationToken);
                return;
            }
            catch (BlockDeviceException error) when (error.InnerException is not null)
            {
                sources.Remove(source); // Its connection has ended.
            }
            catch (BlockDeviceException)
            {
                onError();
                throw;
            }
        }
    }

    public ValueTask WriteAsync(long offset, ReadOnlyMemory<byte> data, CancellationToken cancellationToken) =>
        ValueTask.FromException(ImageDevice.ReadOnly());

    public ValueTask ZeroAsync(long offset, long length, CancellationToken cancellationToken) =>
        ValueTask.FromException(ImageDevice.ReadOnly());

    public ValueTask FlushAsync(CancellationToken cancellationToken) => default;

    public ValueTask DisposeAsync() => default;
}
