using System.Globalization;
using System.Net;
using Holdfast.Linux.Files;
using Holdfast.Protection.Databases.Postgres;
using Holdfast.Protection.Scanning;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Databases.Files;

/// <summary>A data directory's <c>postmaster.pid</c> (src/include/utils/pidfile.h).</summary>
/// <remarks>Its process ID is of no use: it may be of another PID namespace, another node or an earlier boot.</remarks>
internal sealed class PostmasterFile
{
    public const string Name = "postmaster.pid";
    private const int MaxBytes = 16 * 1024;
    private const string SharedMemoryTable = "/proc/sysvipc/shm";

    private readonly string _data;
    private readonly string[] _lines;

    private PostmasterFile(string data, string text) => (_data, _lines) = (data, text.Split('\n'));

    /// <summary>Gets the lines that tell one start of a server from every other.</summary>
    public string Identity => $"{Line(0)} {Line(2)}";

    /// <summary>Gets whether the server does not accept connections for the moment.</summary>
    public bool IsInTransition => Line(7) is "starting" or "stopping";

    /// <summary>Gets whether it names the directory that it is in, and so was not copied from another.</summary>
    public bool IsOwn => BytePaths.Resolve(Line(1)) == _data;

    /// <summary>Gets where the server listens on this machine; null if nowhere. No other host is ever contacted.</summary>
    public PostgresAddress? Address
    {
        get
        {
            if (!int.TryParse(Line(3), NumberStyles.None, CultureInfo.InvariantCulture, out var port))
                return null;
            // libpq reads a comma as the start of another host.
            if (Line(4) is { Length: > 0 } socket)
                return (socket[0] == '@' ? socket : Path.Combine(_data, socket)) is var host && !host.Contains(',')
                    ? new(host, port)
                    : null;
            if (Line(5) is "*" or "localhost" or "0.0.0.0" or "::")
                return new("localhost", port);
            return IPAddress.TryParse(Line(5), out var address) && IPAddress.IsLoopback(address)
                ? new(Line(5), port)
                : null;
        }
    }

    /// <param name="data">The data directory, without symlinks.</param>
    public static PostmasterFile? TryRead(string data) =>
        TryReadText($"{data}/{Name}") is { } text ? new(data, text) : null;

    /// <summary>The start of a small file. Any user can create it, so it may be a FIFO, a symlink or huge.</summary>
    public static string? TryReadText(string path)
    {
        try
        {
            using var file = Descriptor.OpenToRead(LinuxPath.Of(path), directory: false);
            var buffer = new byte[MaxBytes];
            return ByteText.Decode(buffer.AsSpan(0, file.Read(buffer, 0)));
        }
        catch (LinuxError)
        {
            return null;
        }
    }

    /// <summary>Whether this kernel shows that the server runs. False proves nothing.</summary>
    public bool IsSeenRunning(string? walDirectory) =>
        (IsOwn && IsSharedMemoryAttached()) || (walDirectory is not null && HasWriters(walDirectory));

    private static bool HasWriters(string directory)
    {
        try
        {
            // A file server refuses every lease.
            var path = LinuxPath.Of(directory);
            return FileStat.Of(path).IsOnDisk
                && DirectoryListing
                    .Read(path)
                    .Where(WalSegment.IsName)
                    .Any(name =>
                    {
                        using var segment = Descriptor.OpenToRead(path.Child(name), directory: false);
                        return FileLease.HasWriters(segment.Number);
                    });
        }
        catch (LinuxError)
        {
            return false;
        }
    }

    private static string[] Fields(string line) => line.Split(' ', StringSplitOptions.RemoveEmptyEntries);

    // PostgreSQL's own test for a live server. The kernel prints the key as a signed number.
    private bool IsSharedMemoryAttached() =>
        Fields(Line(6)) is [var keyText, var id]
        && ulong.TryParse(keyText, CultureInfo.InvariantCulture, out var key)
        && File.Exists(SharedMemoryTable)
        && File.ReadLines(SharedMemoryTable)
            .Select(Fields)
            .Any(row =>
                row is [var rowKey, var rowId, _, _, _, _, not "0", ..]
                && rowId == id
                && rowKey == unchecked((int)key).ToString(CultureInfo.InvariantCulture)
            );

    private string Line(int index) => index < _lines.Length ? _lines[index].Trim() : "";
}
