using Holdfast.Blocks.Devices;

namespace Holdfast.Blocks.Tests.Iscsi;

/// <summary>A disk with a volatile cache, whose requests a test can hold or fail.</summary>
internal sealed class MemoryDisk(int length = 1 << 20) : IBlockDevice
{
    private int _writesStarted;

    public byte[] Cached { get; } = new byte[length];

    public byte[] Durable { get; } = new byte[length];

    public Task WriteGate { get; set; } = Task.CompletedTask;

    public int WritesStarted => Volatile.Read(ref _writesStarted);

    public int? Errno { get; set; }

    public long Length => length;

    public ValueTask ReadAsync(long offset, Memory<byte> buffer, CancellationToken cancellationToken)
    {
        Range(offset, buffer.Length).CopyTo(buffer.Span);
        return default;
    }

    public async ValueTask WriteAsync(long offset, ReadOnlyMemory<byte> data, CancellationToken cancellationToken)
    {
        var gate = WriteGate;
        Interlocked.Increment(ref _writesStarted);
        await gate;
        data.Span.CopyTo(Range(offset, data.Length));
    }

    public ValueTask ZeroAsync(long offset, long length, CancellationToken cancellationToken)
    {
        Range(offset, (int)length).Clear();
        return default;
    }

    public ValueTask FlushAsync(CancellationToken cancellationToken)
    {
        Cached.CopyTo(Durable, 0);
        return default;
    }

    public ValueTask DisposeAsync() => default;

    private Span<byte> Range(long offset, int count) =>
        Errno is { } errno ? throw new BlockDeviceException(errno, "injected") : Cached.AsSpan((int)offset, count);
}
