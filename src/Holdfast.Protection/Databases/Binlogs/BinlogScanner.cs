using System.IO.Compression;
using System.Text;
using static System.Buffers.Binary.BinaryPrimitives;

namespace Holdfast.Protection.Databases.Binlogs;

/// <summary>Finds the transactions in a MariaDB or MySQL binary log that is fed in any portions. Pure.</summary>
/// <param name="start">The offset of the first byte: 0, or one between two transactions.</param>
internal sealed class BinlogScanner(long start, Action<BinlogTransaction> onTransaction)
{
    // An event's header has its time (4 bytes), type (1), server ID (4), length (4), end offset (4) and flags (2).
    public const int MagicBytes = 4;
    public const int HeaderBytes = 19;
    public const int TypeOffset = 4;
    public const int LengthOffset = 9;
    public const int FlagsOffset = 17;
    public const int EndOffset = 13;
    public const int ChecksumBytes = 4;
    private const int ServerOffset = 5;

    // Only the beginning of an event is kept. That is enough for a GTID, a COMMIT or the object of a statement.
    private const int KeptBytes = 8192;

    private readonly byte[] _event = new byte[KeptBytes];
    private long _eventStart = Math.Max(start, MagicBytes);
    private long _position = start;
    private BinlogTransaction? _open;
    private long _openEnd;
    private bool _isOneStatement;

    private enum EventType : byte
    {
        Query = 2,
        Stop = 3,
        Rotate = 4,
        FormatDescription = 15,
        Xid = 16,
        ExecuteLoadQuery = 18,
        TableMap = 19,
        MySqlGtid = 33,
        MySqlAnonymousGtid = 34,
        XaPrepare = 38,
        TransactionPayload = 40,
        MySqlTaggedGtid = 42,
        MariaDbGtid = 162,
        CompressedQuery = 165,
    }

    /// <summary>Gets the last offset that is inside neither an event nor a transaction.</summary>
    public long Boundary { get; private set; } = start;

    /// <summary>Gets whether the last event was the one with which a server closes a file.</summary>
    public bool IsClosed { get; private set; }

    /// <summary>Gets whether it has stopped at bytes that are no event.</summary>
    public bool IsDamaged { get; private set; }

    /// <summary>Gets or sets what the file's first event says. A scan that begins after it can be told.</summary>
    public (uint Server, bool HasChecksums) Origin { get; set; }

    /// <summary>Gets what receives each statement's default database and the beginning of its text.</summary>
    public Action<string, string>? OnStatement { get; init; }

    /// <summary>Gets what receives the tables of row events, as DATABASE.TABLE.</summary>
    public Action<string>? OnTable { get; init; }

    private uint Server => ReadUInt32LittleEndian(_event.AsSpan(ServerOffset));

    private uint Length => ReadUInt32LittleEndian(_event.AsSpan(LengthOffset));

    public void Feed(ReadOnlySpan<byte> bytes)
    {
        while (!bytes.IsEmpty && !IsDamaged)
        {
            var seen = _position - _eventStart;
            var wanted =
                seen < 0 ? 0
                : seen < HeaderBytes ? HeaderBytes
                : Length;
            var count = (int)Math.Min(bytes.Length, wanted - seen);
            if (seen >= 0 && seen < _event.Length)
                bytes[..Math.Min(count, _event.Length - (int)seen)].CopyTo(_event.AsSpan((int)seen));
            bytes = bytes[count..];
            (_position, seen) = (_position + count, seen + count);

            // MariaDB 11.4 leaves the end offset at 0 inside a transaction.
            if (seen == HeaderBytes)
            {
                var end = ReadUInt32LittleEndian(_event.AsSpan(EndOffset));
                IsDamaged = Length < HeaderBytes || (end != 0 && end != unchecked((uint)(_eventStart + Length)));
            }

            if (!IsDamaged && seen >= HeaderBytes && seen == Length)
            {
                OnEvent((EventType)_event[TypeOffset], _event.AsSpan(HeaderBytes..(int)Math.Min(seen, _event.Length)));
                _eventStart = _position;
            }
        }
    }

    private static bool Is(ReadOnlySpan<byte> text, ReadOnlySpan<byte> statement) =>
        text.StartsWith(statement) && text.Length - statement.Length is 0 or ChecksumBytes;

    private static long ReadPackedInteger(ReadOnlySpan<byte> bytes) =>
        bytes[0] switch
        {
            252 => ReadUInt16LittleEndian(bytes[1..]),
            253 => ReadUInt32LittleEndian(bytes[1..]) & 0xFFFFFF,
            254 => ReadInt64LittleEndian(bytes[1..]),
            var small => small,
        };

    // One byte has the size of the length that follows it. The rest is zlib, and may be cut off.
    private static byte[] Inflate(ReadOnlySpan<byte> text)
    {
        var start = text.IsEmpty ? 0 : Math.Min(text.Length, 1 + (text[0] & 7));
        using var stream = new ZLibStream(new MemoryStream(text[start..].ToArray()), CompressionMode.Decompress);
        var result = new byte[KeptBytes];
        return result[..stream.ReadAtLeast(result, result.Length, throwOnEndOfStream: false)];
    }

    private void OnEvent(EventType type, ReadOnlySpan<byte> body)
    {
        var time = DateTimeOffset.FromUnixTimeSeconds(ReadUInt32LittleEndian(_event));
        IsClosed = type is EventType.Stop or EventType.Rotate;
        switch (type)
        {
            // The body has the sequence number (8 bytes), the domain (4) and flags, of which bit 0 is FL_STANDALONE.
            case EventType.MariaDbGtid when body.Length >= 13:
                var source = $"{ReadUInt32LittleEndian(body[8..])}-{Server}-";
                Begin(new(source, ReadUInt64LittleEndian(body)), time, isExact: false, (body[12] & 1) != 0);
                break;
            // Flags (1), UUID (16), number (8), logical clock (17), and the commit time in microseconds (55 bits).
            case EventType.MySqlGtid or EventType.MySqlAnonymousGtid when body.Length >= 50:
                var microseconds = ReadInt64LittleEndian(body[42..]) & ((1L << 55) - 1);
                Gtid? gtid =
                    type == EventType.MySqlGtid
                        ? new($"{new Guid(body[1..17], bigEndian: true)}:", ReadUInt64LittleEndian(body[17..]))
                        : null;
                Begin(
                    gtid,
                    DateTimeOffset.UnixEpoch.AddTicks(microseconds * TimeSpan.TicksPerMicrosecond),
                    isExact: true,
                    isOneStatement: false
                );
                // The transaction's length follows, on a replica after the source's commit time.
                _openEnd = _eventStart + ReadPackedInteger(_event.AsSpan(HeaderBytes + (body[48] < 0x80 ? 49 : 56)));
                break;
            case EventType.MySqlTaggedGtid:
                Begin(null, time, isExact: false, isOneStatement: true);
                break;
            case EventType.Query or EventType.CompressedQuery when body.Length >= 13:
                Report(type, body);
                OnQuery(body, time);
                break;
            case EventType.ExecuteLoadQuery when body.Length >= 13:
                Report(type, body);
                break;
            // It ends with the checksum algorithm, and room for a checksum.
            case EventType.FormatDescription when body.Length > ChecksumBytes:
                Origin = (Server, body[^(ChecksumBytes + 1)] == 1);
                break;
            // Table ID (6 bytes), flags (2), and the database and the table, each between its length and a zero.
            case EventType.TableMap when OnTable is not null && body.Length > 10 && body.Length > 10 + body[8]:
                var table = body[(11 + body[8])..];
                table = table[..Math.Min(table.Length, body[10 + body[8]])];
                OnTable($"{Encoding.UTF8.GetString(body.Slice(9, body[8]))}.{Encoding.UTF8.GetString(table)}");
                break;
            case EventType.Xid or EventType.XaPrepare or EventType.TransactionPayload:
                End(_position);
                break;
            case EventType.Stop or EventType.Rotate:
                End(_eventStart);
                break;
        }

        if (_open is null || _position == _openEnd)
            End(_position);
    }

    // Thread (4 bytes), duration (4), schema length (1), error (2), variables length (2), variables, schema, text.
    private void OnQuery(ReadOnlySpan<byte> body, DateTimeOffset began)
    {
        var ended = began.AddSeconds(ReadInt32LittleEndian(body[4..]));
        if (_open is { IsTimeExact: false } open && ended > open.Time)
            _open = open with { Time = ended };

        var text = body[Math.Min(body.Length, 13 + ReadUInt16LittleEndian(body[11..]) + body[8] + 1)..];
        if (Is(text, "BEGIN"u8) || text.StartsWith("XA START"u8))
            _isOneStatement = false;
        else if (_isOneStatement || Is(text, "COMMIT"u8) || Is(text, "ROLLBACK"u8))
            End(_position);
    }

    private void Report(EventType type, ReadOnlySpan<byte> body)
    {
        var schema = (type == EventType.ExecuteLoadQuery ? 26 : 13) + ReadUInt16LittleEndian(body[11..]);
        if (OnStatement is null || body.Length <= schema + body[8])
            return;
        var text = body[(schema + body[8] + 1)..];
        if (text.Length >= ChecksumBytes && Length <= KeptBytes && Origin.HasChecksums)
            text = text[..^ChecksumBytes];
        OnStatement(
            Encoding.UTF8.GetString(body.Slice(schema, body[8])),
            Encoding.UTF8.GetString(type == EventType.CompressedQuery ? Inflate(text) : text)
        );
    }

    private void Begin(Gtid? gtid, DateTimeOffset time, bool isExact, bool isOneStatement)
    {
        End(_eventStart);
        (_open, _isOneStatement) = (new(_eventStart, 0, gtid, time, isExact) { Server = Server }, isOneStatement);
    }

    private void End(long offset)
    {
        if (_open is { } open)
            onTransaction(open with { End = offset });
        (_open, Boundary) = (null, offset);
    }
}
