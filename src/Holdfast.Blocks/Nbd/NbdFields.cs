using System.Buffers.Binary;

namespace Holdfast.Blocks.Nbd;

/// <summary>Reads the fields of a message. Reading past its end throws <see cref="InvalidDataException"/>.</summary>
internal ref struct NbdReader(ReadOnlySpan<byte> message)
{
    private ReadOnlySpan<byte> _rest = message;

    public readonly bool IsAtEnd => _rest.IsEmpty;

    public ushort U16() => BinaryPrimitives.ReadUInt16BigEndian(Bytes(2));

    public uint U32() => BinaryPrimitives.ReadUInt32BigEndian(Bytes(4));

    public ulong U64() => BinaryPrimitives.ReadUInt64BigEndian(Bytes(8));

    public ReadOnlySpan<byte> Bytes(uint count)
    {
        Require(count <= _rest.Length, "a truncated message");
        var field = _rest[..(int)count];
        _rest = _rest[(int)count..];
        return field;
    }

    public static void Require(bool isValid, string otherwise)
    {
        if (!isValid)
            throw new InvalidDataException($"The NBD peer sent {otherwise}.");
    }
}

/// <summary>Writes the fields of a message, as a chain of calls.</summary>
internal readonly struct NbdWriter(byte[] buffer, int length = 0)
{
    public ReadOnlyMemory<byte> Written => buffer.AsMemory(0, length);

    public NbdWriter U16(ushort value)
    {
        BinaryPrimitives.WriteUInt16BigEndian(buffer.AsSpan(length), value);
        return Skip(2);
    }

    public NbdWriter U32(uint value)
    {
        BinaryPrimitives.WriteUInt32BigEndian(buffer.AsSpan(length), value);
        return Skip(4);
    }

    public NbdWriter U64(ulong value)
    {
        BinaryPrimitives.WriteUInt64BigEndian(buffer.AsSpan(length), value);
        return Skip(8);
    }

    public NbdWriter Bytes(ReadOnlySpan<byte> value)
    {
        value.CopyTo(buffer.AsSpan(length));
        return Skip(value.Length);
    }

    /// <summary>Includes bytes that are already in the buffer.</summary>
    public NbdWriter Skip(int count) => new(buffer, length + count);
}
