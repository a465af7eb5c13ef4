using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;

namespace Holdfast.Sync.Model;

/// <summary>
/// The history of one path: for each replica, the counter of its last change there. The default value is empty.
/// </summary>
public readonly struct VersionVector : IEquatable<VersionVector>
{
    /// <summary>The most replicas that <see cref="FromBytes"/> accepts.</summary>
    public const int MaxReplicas = 1024;

    private const int ElementLength = 16;

    // The stored and transmitted form: big-endian pairs of replica and positive counter, sorted by replica.
    private readonly byte[]? _bytes;

    private VersionVector(byte[] bytes) => _bytes = bytes;

    public static VersionVector Empty => default;

    /// <summary>Gets the canonical encoding, for the index and the wire.</summary>
    public ReadOnlySpan<byte> Bytes => _bytes;

    public bool IsEmpty => Bytes.IsEmpty;

    private int Count => Bytes.Length / ElementLength;

    public static bool operator ==(VersionVector left, VersionVector right) => left.Equals(right);

    public static bool operator !=(VersionVector left, VersionVector right) => !left.Equals(right);

    /// <exception cref="HoldfastException">The bytes are not a canonical encoding.</exception>
    public static VersionVector FromBytes(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length % ElementLength != 0 || bytes.Length > MaxReplicas * ElementLength)
            throw SyncErrors.InvalidData("a version vector has an invalid length");

        var vector = bytes.IsEmpty ? Empty : new VersionVector(bytes.ToArray());
        for (var i = 0; i < vector.Count; i++)
        {
            if (vector.CounterAt(i) <= 0 || (i > 0 && vector.ReplicaAt(i - 1) >= vector.ReplicaAt(i)))
                throw SyncErrors.InvalidData("a version vector is unsorted or has an invalid counter");
        }

        return vector;
    }

    /// <summary>The replica's counter, or 0.</summary>
    public long CounterOf(ReplicaId replica)
    {
        for (var i = 0; i < Count; i++)
        {
            if (ReplicaAt(i) == replica.Value)
                return CounterAt(i);
        }

        return 0;
    }

    /// <summary>Records a change by the replica. The result is always newer than this version.</summary>
    /// <param name="counter">A number that the replica has never used, such as the entry's new sequence number.</param>
    public VersionVector Advance(ReplicaId replica, long counter)
    {
        var element = new byte[ElementLength];
        Write(element, replica.Value, Math.Max(counter, checked(CounterOf(replica) + 1)));
        return Merge(new(element));
    }

    /// <summary>The oldest version that includes both histories.</summary>
    public VersionVector Merge(VersionVector other)
    {
        if (IsEmpty || other.IsEmpty)
            return IsEmpty ? other : this;

        var merged = new byte[Bytes.Length + other.Bytes.Length];
        var length = 0;
        for (int i = 0, j = 0; i < Count || j < other.Count; length += ElementLength)
        {
            var (replica, mine, theirs) = Next(other, ref i, ref j);
            Write(merged.AsSpan(length), replica, Math.Max(mine, theirs));
        }

        Array.Resize(ref merged, length);
        return new(merged);
    }

    public VersionOrder Compare(VersionVector other)
    {
        bool ahead = false,
            behind = false;
        for (int i = 0, j = 0; i < Count || j < other.Count; )
        {
            var (_, mine, theirs) = Next(other, ref i, ref j);
            ahead |= mine > theirs;
            behind |= mine < theirs;
        }

        return (ahead, behind) switch
        {
            (true, true) => VersionOrder.Concurrent,
            (true, false) => VersionOrder.Newer,
            (false, true) => VersionOrder.Older,
            _ => VersionOrder.Equal,
        };
    }

    /// <summary>Whether this version equals the other or was derived from it.</summary>
    public bool Includes(VersionVector other) => Compare(other) is VersionOrder.Equal or VersionOrder.Newer;

    public bool Equals(VersionVector other) => Bytes.SequenceEqual(other.Bytes);

    public override bool Equals([NotNullWhen(true)] object? obj) => obj is VersionVector other && Equals(other);

    public override int GetHashCode()
    {
        var hash = default(HashCode);
        hash.AddBytes(Bytes);
        return hash.ToHashCode();
    }

    public override string ToString()
    {
        var elements = new string[Count];
        for (var i = 0; i < Count; i++)
            elements[i] = string.Create(CultureInfo.InvariantCulture, $"{ReplicaAt(i):x}:{CounterAt(i)}");
        return $"{{{string.Join(' ', elements)}}}";
    }

    private static void Write(Span<byte> element, ulong replica, long counter)
    {
        BinaryPrimitives.WriteUInt64BigEndian(element, replica);
        BinaryPrimitives.WriteInt64BigEndian(element[8..], counter);
    }

    // Steps through the replicas of both vectors in order. A missing counter is 0.
    private (ulong Replica, long Mine, long Theirs) Next(VersionVector other, ref int i, ref int j)
    {
        var order =
            i == Count ? 1
            : j == other.Count ? -1
            : ReplicaAt(i).CompareTo(other.ReplicaAt(j));
        var replica = order <= 0 ? ReplicaAt(i) : other.ReplicaAt(j);
        return (replica, order <= 0 ? CounterAt(i++) : 0, order >= 0 ? other.CounterAt(j++) : 0);
    }

    private ulong ReplicaAt(int index) => BinaryPrimitives.ReadUInt64BigEndian(Bytes[(index * ElementLength)..]);

    private long CounterAt(int index) => BinaryPrimitives.ReadInt64BigEndian(Bytes[(index * ElementLength + 8)..]);
}
