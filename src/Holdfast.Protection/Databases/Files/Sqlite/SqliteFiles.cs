using Holdfast.Protection.Scanning;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Databases.Files.Sqlite;

/// <summary>Recognizes a SQLite database and its sidecars by their headers (sqlite.org/fileformat2.html).</summary>
internal static class SqliteFiles
{
    public const string Wal = "-wal";
    public const string Index = "-shm";
    public const string Journal = "-journal";

    private const int MinPageBytes = 512;
    private const UnixFileMode Shared = UnixFileMode.GroupRead | UnixFileMode.OtherRead;

    public static string[] Suffixes { get; } = [Journal, Index, Wal];

    /// <summary>Rules out most files without reading them.</summary>
    public static bool IsWholePages(ulong size) => size > 0 && size % MinPageBytes == 0;

    /// <summary>Returns the database to which a file of this name would belong, or null.</summary>
    public static string? DatabaseOf(string name)
    {
        foreach (var suffix in Suffixes)
        {
            if (name.Length > suffix.Length && name.EndsWith(suffix, StringComparison.Ordinal))
                return name[..^suffix.Length];
        }

        return null;
    }

    public static bool IsDatabase(Descriptor file) => VersionOf(file) is 1 or 2;

    public static bool IsInWalMode(Descriptor file) => VersionOf(file) == 2;

    /// <summary>Whether a file begins as a WAL, a WAL index or a rollback journal that is in effect.</summary>
    public static bool IsActiveSidecar(Descriptor file)
    {
        Span<byte> start = stackalloc byte[8];
        start = start[..file.Read(start, 0)];
        return IsActiveLog(start) || start is [0x18, 0xE2, 0x2D, 0x00, ..];
    }

    /// <summary>Whether content begins as a WAL or as a rollback journal that is in effect.</summary>
    public static bool IsActiveLog(ReadOnlySpan<byte> start) =>
        start is [0x37, 0x7F, 0x06, 0x82 or 0x83, ..] or [0xD9, 0xD5, 0x05, 0xF9, 0x20, 0xA1, 0x63, 0xD7, ..];

    /// <summary>Whether a file beside a database is SQLite's, or is gone. Its name does not prove that.</summary>
    public static bool IsSidecar(LinuxPath path)
    {
        using var file = TryOpen(path.Text);
        if (file is null)
            return BytePaths.TypeOf(path.Text) is null or NodeType.File;

        // SQLite retires a sidecar by truncating it or by zeroing its header, and a new index has three bytes.
        Span<byte> start = stackalloc byte[8];
        return start[..file.Read(start, 0)]
            is []
                or [0, 0, 0]
                or [0, 0, 0, 0, 0, 0, 0, 0]
                or [0x18, 0xE2, 0x2D, ..]
                or [0x37, 0x7F, 0x06, ..]
                or [0xD9, 0xD5, 0x05, ..];
    }

    /// <summary>Whether a WAL's pages may go into a file that the database's owner can read after a restore.</summary>
    /// <remarks>
    /// SQLite gives a WAL the mode of its database, so that of a second user is never private. Its directory is
    /// compared because the owner can redirect the path between two opens.
    /// </remarks>
    public static bool MayMerge(Descriptor database, Descriptor wal)
    {
        var (owner, log) = (FileStat.Of(database).Uid, FileStat.Of(wal));
        return owner == 0
            || owner == log.Uid
            || (((UnixFileMode)log.Mode & Shared) != 0 && DirectoryOf(wal) == DirectoryOf(database));

        static string? DirectoryOf(Descriptor file) =>
            Path.GetDirectoryName(new FileInfo($"/proc/self/fd/{file.Number}").LinkTarget);
    }

    /// <summary>Opens a regular file; null if there is none.</summary>
    /// <exception cref="LinuxError">It exists and cannot be opened.</exception>
    public static Descriptor? TryOpen(string path)
    {
        try
        {
            return BytePaths.TypeOf(path) == NodeType.File ? Descriptor.OpenToRead(LinuxPath.Of(path), false) : null;
        }
        catch (LinuxError error) when (error.IsVanished)
        {
            return null;
        }
    }

    private static int VersionOf(Descriptor file)
    {
        Span<byte> header = stackalloc byte[20];
        return file.Read(header, 0) == header.Length && header.StartsWith("SQLite format 3\0"u8) ? header[19] : 0;
    }
}
