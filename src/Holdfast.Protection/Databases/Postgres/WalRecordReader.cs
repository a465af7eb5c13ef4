using static System.Buffers.Binary.BinaryPrimitives;

namespace Holdfast.Protection.Databases.Postgres;

/// <summary>Splits consecutive WAL segments into records (xlog_internal.h, xlogrecord.h). No CRC is checked.</summary>
/// <param name="onRecord">Receives the position and the first 2 KiB of each complete record.</param>
internal sealed class WalRecordReader(Action<Lsn, ReadOnlySpan<byte>> onRecord)
{
    public const int RecordHeaderBytes = 24;

    private const int ShortPageHeaderBytes = 24;
    private const int ContinuesRecord = 1;
    private const int HasLongHeader = 2;

    private readonly byte[] _record = new byte[2048];
    private Lsn _position;
    private int _kept;
    private long _remaining;

    public void Read(ReadOnlySpan<byte> segment)
    {
        if (WalHeader.TryParse(segment) is not { } header)
            return;
        var pageBytes = ReadInt32LittleEndian(segment[36..]);
        if (pageBytes is < 1024 or > 65536)
            return;
        for (var offset = 0; offset + pageBytes <= segment.Length; offset += pageBytes)
        {
            var page = segment.Slice(offset, pageBytes);
            var address = header.Address.Value + (ulong)offset;
            if (ReadUInt64LittleEndian(page[8..]) != address)
                return; // The unused rest after a segment switch.
            ReadPage(page, address);
        }
    }

    private void ReadPage(ReadOnlySpan<byte> page, ulong address)
    {
        var flags = ReadUInt16LittleEndian(page[2..]);
        long at = (flags & HasLongHeader) != 0 ? WalHeader.Length : ShortPageHeaderBytes;
        var continued = (flags & ContinuesRecord) != 0 ? ReadUInt32LittleEndian(page[16..]) : 0;
        if (continued > 0 && continued == _remaining)
            Append(page[(int)at..]);
        else
            _remaining = 0; // A crash cut the pending record off, or its start lies before the first segment.

        for (at += Align(continued); at + sizeof(uint) <= page.Length; )
        {
            var length = ReadUInt32LittleEndian(page[(int)at..]);
            if (length < RecordHeaderBytes)
                return;
            (_position, _kept, _remaining) = (new(address + (ulong)at), 0, length);
            Append(page[(int)at..]);
            at += Align(length);
        }
    }

    private void Append(ReadOnlySpan<byte> rest)
    {
        var length = (int)Math.Min(rest.Length, _remaining);
        var keep = Math.Min(length, _record.Length - _kept);
        rest[..keep].CopyTo(_record.AsSpan(_kept));
        _kept += keep;
        _remaining -= length;
        if (_remaining == 0)
            onRecord(_position, _record.AsSpan(0, _kept));
    }

    private static long Align(long length) => (length + 7) & ~7L;
}
