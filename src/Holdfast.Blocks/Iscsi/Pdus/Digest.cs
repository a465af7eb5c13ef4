using System.Buffers.Binary;
using System.Numerics;

namespace Holdfast.Blocks.Iscsi.Pdus;

/// <summary>The CRC32C of a header or a data segment, which includes its padding (RFC 7143, 13.1).</summary>
internal static class Digest
{
    public const int Bytes = 4;

    public static void Write(ReadOnlySpan<byte> segment, Span<byte> digest) =>
        BinaryPrimitives.WriteUInt32LittleEndian(digest, Compute(segment));

    public static bool Matches(ReadOnlySpan<byte> segment, ReadOnlySpan<byte> digest) =>
        BinaryPrimitives.ReadUInt32LittleEndian(digest) == Compute(segment);

    private static uint Compute(ReadOnlySpan<byte> segment)
    {
        var (crc, at) = (uint.MaxValue, 0);
        for (; at + sizeof(ulong) <= segment.Length; at += sizeof(ulong))
            crc = BitOperations.Crc32C(crc, BinaryPrimitives.ReadUInt64LittleEndian(segment[at..]));
        for (; at < Pdu.Padded(segment.Length); at++)
            crc = BitOperations.Crc32C(crc, at < segment.Length ? segment[at] : (byte)0);
        return ~crc;
    }
}
