using Holdfast.Blocks.Devices;
using Holdfast.Linux.Native;

namespace Holdfast.Blocks.Overlays;

/// <summary>
/// A mirror's target as QEMU writes it. QEMU cannot abandon a request, and the disk's own writes wait for the target.
/// So once a request has stalled or failed, every request fails. The caller keeps ownership of the target.
/// </summary>
internal sealed class MirrorWriter(IBlockDevice target, TimeProvider time) : IBlockDevice
{
    /// <summary>The most that one request writes, and about the most that is left unflushed.</summary>
    public const int BatchBytes = 4 << 20;

    public static readonly TimeSpan StallLimit = TimeSpan.FromSeconds(15);

    private string? _failure;
    private Task _flushing = Task.CompletedTask;
    private long _unflushed;

    public long Length => target.Length;

    /// <summary>Gets why the target is incomplete; null while no request has failed.</summary>
    public string? Failure => Volatile.Read(ref _failure);

    public ValueTask ReadAsync(long offset, Memory<byte> buffer, CancellationToken cancellationToken) =>
        throw new BlockDeviceException(Errno.InputOutput, "The target of a mirror is not read.");

    public ValueTask WriteAsync(long offset, ReadOnlyMemory<byte> data, CancellationToken cancellationToken) =>
        RunAsync(() => StoreAsync(target.WriteAsync(offset, data, CancellationToken.None), data.Length));

    public async ValueTask ZeroAsync(long offset, long length, CancellationToken cancellationToken)
    {
        for (var done = 0L; done < length; done += BatchBytes)
        {
            var (start, count) = (offset + done, Math.Min(BatchBytes, length - done));
            await RunAsync(() => StoreAsync(target.ZeroAsync(start, count, CancellationToken.None), count));
        }
    }

    public ValueTask FlushAsync(CancellationToken cancellationToken) => RunAsync(FlushTargetAsync);

    /// <summary>Finds out about a stall while only a few writes go into the page cache.</summary>
    public void FlushInBackground()
    {
        if (_flushing.IsCompleted && Interlocked.Read(ref _unflushed) > 0)
            _flushing = TryAsync(FlushTargetAsync);
    }

    public ValueTask DisposeAsync() => default;

    // A large backlog would take longer than the limit to flush, and the kernel would throttle the overlay too.
    private async Task StoreAsync(ValueTask write, long bytes)
    {
        await write;
        if (Interlocked.Add(ref _unflushed, bytes) > BatchBytes)
            await FlushTargetAsync();
    }

    private async Task FlushTargetAsync()
    {
        Interlocked.Exchange(ref _unflushed, 0);
        await target.FlushAsync(CancellationToken.None);
    }

    private async ValueTask RunAsync(Func<Task> request)
    {
        await TryAsync(request);
        if (Failure is { } cause)
            throw new BlockDeviceException(Errno.InputOutput, cause);
    }

    private async Task TryAsync(Func<Task> request)
    {
        try
        {
            if (Failure is null)
                await request().WaitAsync(StallLimit, time);
        }
        catch (Exception error) when (error is TimeoutException or BlockDeviceException)
        {
            var cause =
                error is TimeoutException ? $"it did not respond for {Durations.Format(StallLimit)}" : error.Message;
            Interlocked.CompareExchange(ref _failure, cause, null);
        }
    }
}
