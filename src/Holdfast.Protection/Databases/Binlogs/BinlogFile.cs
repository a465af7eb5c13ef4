using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;

namespace Holdfast.Protection.Databases.Binlogs;

/// <summary>A binary log file on the server's disk.</summary>
/// <param name="Id">
/// A hash of its name, its first two events (server ID, creation time and earlier GTIDs) and the data directory's
/// origin. The last keeps a restored or new server from continuing log files that outlived its predecessor.
/// </param>
/// <param name="Head">Its first bytes without the "in use" flag, which the server clears at a rotation.</param>
internal sealed record BinlogFile(string Path, string Id, long Length, ReadOnlyMemory<byte> Head)
{
    private const int HeadBytes = BinlogScanner.MagicBytes + BinlogScanner.HeaderBytes;
    private const int StartEncryptionEvent = 164;
    private const int IdentifyingBytes = 4096;

    public string Name => System.IO.Path.GetFileName(Path);

    public long Number => BinlogPosition.NumberOf(Path);

    private static ReadOnlySpan<byte> Magic => [0xFE, (byte)'b', (byte)'i', (byte)'n'];

    /// <summary>The files of a <c>log_bin_basename</c>, oldest first.</summary>
    public static List<BinlogFile> List(string baseName, string origin) =>
        [
            .. Directory
                .EnumerateFiles(System.IO.Path.GetDirectoryName(baseName)!)
                .Where(path => System.IO.Path.GetFileNameWithoutExtension(path) == System.IO.Path.GetFileName(baseName))
                .Where(path => BinlogPosition.NumberOf(path) >= 0)
                .Select(path => TryOpen(path, origin))
                .OfType<BinlogFile>()
                .OrderBy(file => file.Number),
        ];

    /// <summary>Null if the file was purged, is encrypted, or lacks its first events.</summary>
    public static BinlogFile? TryOpen(string path, string origin)
    {
        try
        {
            using var file = File.OpenHandle(path);
            Span<byte> start = stackalloc byte[IdentifyingBytes];
            start = start[..RandomAccess.Read(file, start, 0)];
            if (
                !start.StartsWith(Magic)
                || EndOfEvent(start, BinlogScanner.MagicBytes) is not { } second
                || EndOfEvent(start, second) is not { } end
                || end > start.Length
                || start[second + BinlogScanner.TypeOffset] == StartEncryptionEvent
            )
                return null;
            start[BinlogScanner.MagicBytes + BinlogScanner.FlagsOffset] &= 0xFE;
            var prefix = Encoding.UTF8.GetBytes($"{origin}/{System.IO.Path.GetFileName(path)}/");
            var id = Convert.ToHexStringLower(SHA256.HashData([.. prefix, .. start[..end]]), 0, 8);
            return new(path, id, RandomAccess.GetLength(file), start[..HeadBytes].ToArray());
        }
        catch (FileNotFoundException)
        {
            return null;
        }
    }

    public BinlogPosition At(long offset) => new(Name, Id, offset);

    /// <summary>Scans from an offset up to <see cref="Length"/>.</summary>
    public BinlogScanner Scan(long offset, Action<BinlogTransaction> onTransaction, CancellationToken cancellationToken)
    {
        var scanner = new BinlogScanner(offset, onTransaction);
        using var file = File.OpenHandle(Path);
        // After a power loss, the vault must not have bytes that the server has lost.
        RandomAccess.FlushToDisk(file);
        var buffer = new byte[64 << 10];
        while (
            RandomAccess.Read(file, buffer.AsSpan(0, (int)Math.Min(buffer.Length, Length - offset)), offset)
                is > 0
                    and var read
        )
        {
            cancellationToken.ThrowIfCancellationRequested();
            scanner.Feed(buffer.AsSpan(0, read));
            offset += read;
        }

        return scanner;
    }

    private static int? EndOfEvent(ReadOnlySpan<byte> bytes, int start) =>
        bytes.Length < start + BinlogScanner.HeaderBytes
            ? null
            : (int)
                Math.Min(
                    IdentifyingBytes,
                    start + BinaryPrimitives.ReadUInt32LittleEndian(bytes[(start + BinlogScanner.LengthOffset)..])
                );
}
