using static System.Buffers.Binary.BinaryPrimitives;
using static Holdfast.Protection.Databases.Binlogs.BinlogScanner;

namespace Holdfast.Protection.Databases.Binlogs;

/// <summary>A relay log without transactions, which follows the staged ones.</summary>
/// <remarks>
/// MySQL looks for the last relay log with a rotation, cuts it at anything that it takes for damage, and deletes those
/// after it. An XA identifier that is used twice is enough for that.
/// </remarks>
internal static class EmptyRelayLog
{
    private const byte RotateEvent = 4;

    /// <summary>Returns its content: the first event of another log, and a rotation.</summary>
    public static byte[] Like(string path)
    {
        using var file = File.OpenHandle(path);
        var head = new byte[MagicBytes + HeaderBytes];
        RandomAccess.Read(file, head, 0);
        var format = new byte[MagicBytes + ReadUInt16LittleEndian(head.AsSpan(MagicBytes + LengthOffset))];
        RandomAccess.Read(file, format, 0);
        format[^(ChecksumBytes + 1)] = 0; // No checksums.

        // The body has the offset and the name of the next file.
        byte[] rotate = [.. head.AsSpan(MagicBytes), MagicBytes, 0, 0, 0, 0, 0, 0, 0, .. "end.000001"u8];
        rotate[TypeOffset] = RotateEvent;
        WriteInt32LittleEndian(rotate.AsSpan(LengthOffset), rotate.Length);
        WriteInt32LittleEndian(rotate.AsSpan(EndOffset), format.Length + rotate.Length);
        return [.. format, .. rotate];
    }
}
