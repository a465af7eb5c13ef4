using System.Buffers;

namespace Holdfast.Protection.Scanning;

/// <summary>A rented array, which may be longer than requested.</summary>
internal readonly struct PooledBuffer(int length) : IDisposable
{
    // The shared pool keeps arrays per thread, and a sync's threads are short-lived.
    private static readonly ArrayPool<byte> Pool = ArrayPool<byte>.Create(2 << 20, maxArraysPerBucket: 24);

    public byte[] Bytes { get; } = Pool.Rent(length);

    public void Dispose() => Pool.Return(Bytes);
}
