using System.Buffers.Binary;
using System.Globalization;
using System.Security.Cryptography;

namespace Holdfast.Sync.Model;

/// <summary>Identifies one index and its counter. A lost, copied or rolled-back index gets a new ID.</summary>
public readonly record struct ReplicaId(ulong Value)
{
    public static ReplicaId NewRandom() =>
        new(BinaryPrimitives.ReadUInt64LittleEndian(RandomNumberGenerator.GetBytes(sizeof(ulong))));

    public override string ToString() => Value.ToString("x16", CultureInfo.InvariantCulture);
}
