using System.Formats.Tar;
using System.IO.Compression;
using Holdfast.Linux.Native;
using Holdfast.Protection.Backups;
using Holdfast.Protection.Databases;
using Holdfast.Protection.Patterns;
using Holdfast.Protection.Scanning;
using Holdfast.Vault.Trees;
using Microsoft.Win32.SafeHandles;

namespace Holdfast.Protection.Machines;

/// <summary>A node's secret files as a compressed tar archive. It exists only in memory, or sealed.</summary>
internal static class NodeStateArchive
{
    /// <param name="paths">Files and directories, by their paths on the machine.</param>
    /// <param name="volumes">Where each volume is read, so that the archive is of the same instant as its files.</param>
    /// <param name="filter">What the user excludes.</param>
    /// <exception cref="HoldfastException">Code <c>machine.state-unreadable</c>.</exception>
    public static byte[] Create(IEnumerable<string> paths, IReadOnlyList<BackupSource> volumes, SourceFilter filter)
    {
        using var archive = new MemoryStream();
        using (var compressed = new GZipStream(archive, CompressionLevel.Fastest, leaveOpen: true))
        using (var tar = new TarWriter(compressed))
        {
            foreach (var path in paths)
                Add(tar, path);
        }

        return archive.ToArray();

        void Add(TarWriter tar, string path)
        {
            var volume = volumes.Where(one => PathParts.IsIn(path, one.Path)).MaxBy(one => one.Path.Length);
            if (volume is null || filter.LeavesOut(path))
                return;
            var readFrom = Path.Join(volume.ReadFrom, path[volume.Path.Length..]);
            try
            {
                foreach (var name in AddEntry(tar, path, readFrom))
                    Add(tar, Path.Join(path, name));
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException or LinuxError)
            {
                // The agent and etcd delete files while a live volume is read.
                if (Path.Exists(readFrom))
                    throw new HoldfastException(
                        ErrorKind.Unavailable,
                        "machine.state-unreadable",
                        $"{path} cannot be sealed to the recovery key: {error.Message.TrimEnd('.')}.",
                        "Check the node's disk, and run the backup again.",
                        error
                    );
            }
        }
    }

    /// <param name="root">Where the restored root file system is mounted.</param>
    /// <exception cref="HoldfastException">Code <c>machine.damaged</c>.</exception>
    public static void Extract(byte[] archive, string root)
    {
        using var tar = new TarReader(new GZipStream(new MemoryStream(archive), CompressionMode.Decompress));
        while (tar.GetNextEntry() is { } entry)
        {
            var path = RestoredPath.Of(root, entry.Name);
            if (entry.EntryType == TarEntryType.SymbolicLink)
            {
                File.CreateSymbolicLink(path, entry.LinkName);
                continue;
            }

            if (entry.EntryType == TarEntryType.Directory)
                Directory.CreateDirectory(path);
            else
                entry.ExtractToFile(path, overwrite: true);
            new FileOwner((uint)entry.Uid, (uint)entry.Gid).Take(path);
            File.SetUnixFileMode(path, entry.Mode);
        }
    }

    /// <returns>The names in it, if it is a directory.</returns>
    private static List<string> AddEntry(TarWriter tar, string path, string readFrom)
    {
        var stat = FileStat.Of(LinuxPath.Of(readFrom), follow: false);
        TarEntryType? type = stat.Type switch
        {
            NodeType.Directory => TarEntryType.Directory,
            NodeType.File => TarEntryType.RegularFile,
            NodeType.SymbolicLink => TarEntryType.SymbolicLink,
            _ => null,
        };
        if (type is null)
            return [];
        var entry = new PaxTarEntry(type.Value, path[1..])
        {
            Mode = (UnixFileMode)(stat.Mode & 0b111_111_111),
            Uid = (int)stat.Uid,
            Gid = (int)stat.Gid,
        };
        if (type == TarEntryType.SymbolicLink)
            entry.LinkName = new FileInfo(readFrom).LinkTarget!;
        using var content = type == TarEntryType.RegularFile ? entry.DataStream = Read(readFrom) : null;
        tar.WriteEntry(entry);
        return type == TarEntryType.Directory
            ? [.. Directory.EnumerateFileSystemEntries(readFrom).Select(one => Path.GetFileName(one))]
            : [];
    }

    // Whole, because tar records the size first and a live file can grow. File.Open would fail on etcd's lock.
    private static MemoryStream Read(string path)
    {
        using var file = Descriptor.OpenAt(LibC.AtCurrentDirectory, LinuxPath.Of(path).Terminated, LibC.ReadOnly, 0);
        using var stream = new FileStream(new SafeFileHandle(file.Number, ownsHandle: false), FileAccess.Read);
        var content = new MemoryStream((int)Math.Min(stream.Length, Array.MaxLength));
        stream.CopyTo(content);
        content.Position = 0;
        return content;
    }
}
