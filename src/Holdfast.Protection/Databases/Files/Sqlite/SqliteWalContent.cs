using System.Buffers.Binary;
using Holdfast.Linux.Native;
using Holdfast.Protection.Backups;
using Holdfast.Protection.Scanning;

namespace Holdfast.Protection.Databases.Files.Sqlite;

/// <summary>A database as a checkpoint would leave it: the main file with the committed pages of its WAL.</summary>
/// <remarks>See sqlite.org/fileformat2.html, section 4. The main file must not change meanwhile.</remarks>
internal sealed class SqliteWalContent : IContent
{
    private const int HeaderBytes = 32;
    private const int FrameHeaderBytes = 24;
    private const uint LittleEndianMagic = 0x377F0682;
    private const uint FormatVersion = 3007000;

    private readonly Descriptor _database;
    private readonly Descriptor _wal;
    private readonly byte[] _header;
    private readonly Dictionary<long, long> _pageOffsets = [];
    private (uint First, uint Second) _checksum;
    private long _length;

    private SqliteWalContent(Descriptor database, Descriptor wal) =>
        (_database, _wal, _header) = (database, wal, HeaderOf(wal));

    /// <summary>Gets whether frames may have been overwritten. A writer replaces the header first.</summary>
    public bool WasRestarted => !HeaderOf(_wal).AsSpan().SequenceEqual(_header);

    private int PageBytes => (int)Field(_header, 8);

    /// <summary>Returns null if the WAL has no committed transaction.</summary>
    /// <exception cref="LinuxError">The WAL cannot be read or applied.</exception>
    public static SqliteWalContent? TryRead(Descriptor database, Descriptor wal, CancellationToken cancellationToken)
    {
        var content = new SqliteWalContent(database, wal);
        if (content.HasValidHeader())
            content.ReadFrames(cancellationToken);
        return content._length > 0 ? content : null;
    }

    public int Read(Span<byte> buffer, long offset)
    {
        buffer = buffer[..(int)Math.Clamp(_length - offset, 0, buffer.Length)];
        Fill(buffer, _database, offset);
        for (var done = 0; done < buffer.Length; )
        {
            var (page, within) = Math.DivRem(offset + done, PageBytes);
            var length = (int)Math.Min(PageBytes - within, buffer.Length - done);
            if (_pageOffsets.TryGetValue(page + 1, out var start))
                Fill(buffer.Slice(done, length), _wal, start + within);
            done += length;
        }

        return buffer.Length;
    }

    public long ZerosAt(long offset) => 0;

    private static uint Field(ReadOnlySpan<byte> bytes, int at) => BinaryPrimitives.ReadUInt32BigEndian(bytes[at..]);

    private static byte[] HeaderOf(Descriptor wal)
    {
        var header = new byte[HeaderBytes];
        Fill(header, wal, 0);
        return header;
    }

    private static void Fill(Span<byte> buffer, Descriptor file, long offset)
    {
        while (!buffer.IsEmpty && file.Read(buffer, offset) is > 0 and var read)
        {
            buffer = buffer[read..];
            offset += read;
        }

        buffer.Clear();
    }

    private bool HasValidHeader()
    {
        AddToChecksum(_header.AsSpan(0, 24));
        return (Field(_header, 0) & ~1u) == LittleEndianMagic
            && PageBytes is >= 512 and <= 65536
            && int.IsPow2(PageBytes)
            && _checksum == (Field(_header, 24), Field(_header, 28));
    }

    private void ReadFrames(CancellationToken cancellationToken)
    {
        var frame = new byte[FrameHeaderBytes + PageBytes];
        var end = (long)FileStat.Of(_wal).Size;
        List<(long Page, long Offset)> uncommitted = [];
        for (long at = HeaderBytes; at + frame.Length <= end; at += frame.Length)
        {
            cancellationToken.ThrowIfCancellationRequested();
            Fill(frame, _wal, at);
            if (!IsNextFrame(frame))
                break;
            uncommitted.Add((Field(frame, 0), at + FrameHeaderBytes));
            if (Field(frame, 4) is not (> 0 and var pagesAfterCommit))
                continue;
            foreach (var (page, offset) in uncommitted)
                _pageOffsets[page] = offset;
            uncommitted.Clear();
            _length = (long)pagesAfterCommit * PageBytes;
        }

        // The page that holds the lock bytes is in neither file.
        if (Field(_header, 4) != FormatVersion || _length > (long)FileStat.Of(_database).Size + end + 65536)
            throw new LinuxError(Errno.InvalidArgument, "read", "its WAL is damaged or has an unknown format");
    }

    private bool IsNextFrame(ReadOnlySpan<byte> frame)
    {
        AddToChecksum(frame[..8]);
        AddToChecksum(frame[FrameHeaderBytes..]);
        var hasSalt = frame[8..16].SequenceEqual(_header.AsSpan(16, 8));
        return hasSalt && Field(frame, 0) > 0 && _checksum == (Field(frame, 16), Field(frame, 20));
    }

    private void AddToChecksum(ReadOnlySpan<byte> bytes)
    {
        var (first, second) = _checksum;
        var isLittleEndian = Field(_header, 0) == LittleEndianMagic;
        for (var at = 0; at < bytes.Length; at += 8)
        {
            first = unchecked(first + Word(bytes[at..]) + second);
            second = unchecked(second + Word(bytes[(at + 4)..]) + first);
        }

        _checksum = (first, second);

        uint Word(ReadOnlySpan<byte> word) =>
            isLittleEndian ? BinaryPrimitives.ReadUInt32LittleEndian(word) : Field(word, 0);
    }
}
