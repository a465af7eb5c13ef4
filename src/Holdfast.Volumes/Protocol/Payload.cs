using System.Buffers;

namespace Holdfast.Volumes.Protocol;

/// <summary>The bytes after a header. A pooled payload has one owner, who releases it once.</summary>
internal readonly struct Payload
{
    private readonly byte[]? _pooled;

    public Payload(Memory<byte> bytes) => Memory = bytes;

    private Payload(byte[]? pooled, Memory<byte> bytes) => (_pooled, Memory) = (pooled, bytes);

    public Memory<byte> Memory { get; }

    public Span<byte> Span => Memory.Span;

    public int Length => Memory.Length;

    public int Capacity => _pooled?.Length ?? Length;

    public static Payload Of<T>(in T value)
        where T : unmanaged => new(Wire.Bytes(value));

    public static Payload Rent(int length)
    {
        if (length == 0)
            return default;
        var pooled = ArrayPool<byte>.Shared.Rent(length);
        return new(pooled, pooled.AsMemory(0, length));
    }

    /// <summary>Returns the first bytes, and passes the ownership on.</summary>
    public Payload Take(int length) => new(_pooled, Memory[..length]);

    /// <summary>Returns the same bytes without the ownership.</summary>
    public Payload Borrow() => new(Memory);

    public void Release()
    {
        if (_pooled is not null)
            ArrayPool<byte>.Shared.Return(_pooled);
    }
}
