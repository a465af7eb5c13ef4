using Holdfast.Linux.Databases;
using Holdfast.Linux.Native;
using Holdfast.Protection.Databases.Files;
using Holdfast.Protection.Scanning;

namespace Holdfast.Protection.Restores;

/// <summary>Keeps a restore away from the files of a running Redis or Valkey, which would undo or damage it.</summary>
/// <remarks>These servers take no lock, so they are found by their processes.</remarks>
internal static class RedisRestoreGuard
{
    private const string Dump = "dump.rdb";

    /// <summary>Call it before an entry is written or deleted. Other names cost no I/O.</summary>
    /// <exception cref="LinuxError">A server is using the directory.</exception>
    public static void RequireStopped(TargetRoot? target, LinuxPath directory, string name)
    {
        if (name != Dump && !IsLog(name) && !RedisFileSet.IsPart(name) && !IsManifest(name))
            return;
        if (target?.TryStat(directory.Child(".")) is not { } folder)
            return;

        // A server runs in the directory of its dump, and keeps its current append-only file open.
        var used =
            name == Dump
                ? [folder]
                : target.List(directory).Where(IsLog).Select(log => target.TryStat(directory.Child(log)));
        var identities = used.OfType<FileStat>().Select(stat => (stat.Device, stat.Inode)).ToHashSet();
        if (Directory.EnumerateDirectories(HostProc.Path).SelectMany(OpenFilesOfServer).Any(identities.Contains))
        {
            const string InUse = "Redis or Valkey is using this directory. Stop it, or restore to another directory";
            throw new LinuxError(Errno.Busy, "restore", InUse);
        }
    }

    private static bool IsLog(string name) => name.EndsWith(".aof", StringComparison.Ordinal);

    private static bool IsManifest(string name) => name.EndsWith(".aof.manifest", StringComparison.Ordinal);

    private static IEnumerable<(ulong Device, ulong Inode)> OpenFilesOfServer(string process)
    {
        try
        {
            return File.ReadAllText($"{process}/comm") is "redis-server\n" or "valkey-server\n"
                ? Directory.GetFileSystemEntries($"{process}/fd").Append($"{process}/cwd").Select(IdentityOf)
                : [];
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return []; // It is no process, has exited, or belongs to another account.
        }
    }

    private static (ulong Device, ulong Inode) IdentityOf(string link)
    {
        try
        {
            var stat = FileStat.Of(LinuxPath.Of(link), follow: true);
            return (stat.Device, stat.Inode);
        }
        catch (LinuxError)
        {
            return default; // It was closed meanwhile.
        }
    }
}
