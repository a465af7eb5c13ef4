using System.Buffers.Binary;

namespace Holdfast.Blocks.Scsi;

/// <summary>The fields of SCSI and iSCSI structures, by the byte offsets that the standards give.</summary>
internal static class BigEndian
{
    public static ushort Get16(this ReadOnlySpan<byte> bytes, int offset) =>
        BinaryPrimitives.ReadUInt16BigEndian(bytes[offset..]);

    public static uint Get32(this ReadOnlySpan<byte> bytes, int offset) =>
        BinaryPrimitives.ReadUInt32BigEndian(bytes[offset..]);

    public static ulong Get64(this ReadOnlySpan<byte> bytes, int offset) =>
        BinaryPrimitives.ReadUInt64BigEndian(bytes[offset..]);

    public static void Set16(this Span<byte> bytes, int offset, int value) =>
        BinaryPrimitives.WriteUInt16BigEndian(bytes[offset..], (ushort)value);

    public static void Set32(this Span<byte> bytes, int offset, long value) =>
        BinaryPrimitives.WriteUInt32BigEndian(bytes[offset..], (uint)value);

    public static void Set64(this Span<byte> bytes, int offset, ulong value) =>
        BinaryPrimitives.WriteUInt64BigEndian(bytes[offset..], value);
}
