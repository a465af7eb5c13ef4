using System.Buffers.Binary;
using System.Security.Cryptography;

namespace Holdfast.Vault.Blobs;

/// <summary>The SHA-256 of what a blob or a file of a vault holds, which is its name there (design.rst of restic, "Repository Format").</summary>
public readonly record struct BlobId : IComparable<BlobId>
{
    /// <summary>Its length in bytes.</summary>
    public const int Length = 32;

    // Creating an OpenSSL context takes as long as hashing a small blob.
    [ThreadStatic]
    private static IncrementalHash? _idleHasher;

    private readonly ulong _a;
    private readonly ulong _b;
    private readonly ulong _c;
    private readonly ulong _d;

    /// <summary>From its 32 bytes.</summary>
    /// <exception cref="ArgumentException">There are not 32.</exception>
    public BlobId(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length != Length) throw new ArgumentException($"An id has {Length} bytes, not {bytes.Length}.", nameof(bytes));
        _a = BinaryPrimitives.ReadUInt64BigEndian(bytes);
        _b = BinaryPrimitives.ReadUInt64BigEndian(bytes[8..]);
        _c = BinaryPrimitives.ReadUInt64BigEndian(bytes[16..]);
        _d = BinaryPrimitives.ReadUInt64BigEndian(bytes[24..]);
    }

    /// <summary>Gets whether it is the zero that no content has.</summary>
    public bool IsNone => (_a | _b | _c | _d) == 0;

    /// <summary>Gets its first eight bytes.</summary>
    internal ulong Prefix => _a;

    /// <summary>The id of some content.</summary>
    public static BlobId Of(ReadOnlySpan<byte> content)
    {
        Span<byte> hash = stackalloc byte[Length];
        var hasher = _idleHasher ?? IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        _idleHasher = null; // One that throws is not used again.
        hasher.AppendData(content);
        hasher.GetHashAndReset(hash);
        _idleHasher = hasher;
        return new(hash);
    }

    /// <summary>Reads 64 hexadecimal digits.</summary>
    public static bool TryParse(ReadOnlySpan<char> text, out BlobId id)
    {
        Span<byte> bytes = stackalloc byte[Length];
        id = default;
        if (text.Length != 2 * Length || Convert.FromHexString(text, bytes, out _, out _) != System.Buffers.OperationStatus.Done) return false;
        id = new(bytes);
        return true;
    }

    /// <summary>Writes its 32 bytes.</summary>
    public void CopyTo(Span<byte> bytes)
    {
        BinaryPrimitives.WriteUInt64BigEndian(bytes, _a);
        BinaryPrimitives.WriteUInt64BigEndian(bytes[8..], _b);
        BinaryPrimitives.WriteUInt64BigEndian(bytes[16..], _c);
        BinaryPrimitives.WriteUInt64BigEndian(bytes[24..], _d);
    }

    /// <summary>In the order of the bytes.</summary>
    public int CompareTo(BlobId other)
    {
        var order = _a.CompareTo(other._a);
        if (order == 0) order = _b.CompareTo(other._b);
        if (order == 0) order = _c.CompareTo(other._c);
        return order != 0 ? order : _d.CompareTo(other._d);
    }

    /// <summary>The hash of a hash is part of it.</summary>
    public override int GetHashCode() => _a.GetHashCode();

    /// <summary>Its first eight digits, as people write it.</summary>
    public string ToShortString() => ToString()[..8];

    /// <inheritdoc/>
    public override string ToString()
    {
        Span<byte> bytes = stackalloc byte[Length];
        CopyTo(bytes);
        return Convert.ToHexStringLower(bytes);
    }
}
