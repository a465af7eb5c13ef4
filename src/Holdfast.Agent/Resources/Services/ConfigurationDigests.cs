using System.Security.Cryptography;
using System.Text;
using Holdfast.Agent.Resources.Disks;
using Holdfast.Linux.Native;

namespace Holdfast.Agent.Resources.Services;

/// <summary>Computes a digest for each configuration file, so that nodes compare files without sending them.</summary>
internal sealed class ConfigurationDigests(Func<string, bool> isIgnored)
{
    /// <summary>A directory with more files gets one digest, to keep the node's record small.</summary>
    public const int MostNamedFiles = 200;

    public const int MostFiles = 10_000;
    public const int MostBytes = 4 << 20;

    private const int MostLevels = 8;

    private static readonly string[] SystemFolders = ["/etc", "/usr", "/lib", "/opt"];
    private static readonly string[] Leftovers = ["~", ".bak", ".orig", ".swp", ".old"];

    /// <param name="roots">Files and directories. Those that do not exist are left out.</param>
    public SortedDictionary<string, string> Read(IEnumerable<string> roots)
    {
        SortedDictionary<string, string> all = new(StringComparer.Ordinal);
        foreach (var root in roots.Where(Path.IsPathRooted).Select(Path.TrimEndingDirectorySeparator).Distinct())
        {
            var files = Walk(root, level: 0).Take(MostFiles).ToList();
            if (files.Count > MostNamedFiles)
                files = [(root, Digest(Encoding.UTF8.GetBytes(string.Join('\n', files))))];
            foreach (var (path, digest) in files)
                all[string.Concat(path.Select(letter => char.IsControl(letter) ? '?' : letter))] = digest;
        }

        return all;
    }

    // Enough to notice a change, and too short to confirm the guess of a password.
    private static string Digest(ReadOnlySpan<byte> content) =>
        Convert.ToHexStringLower(SHA256.HashData(content).AsSpan(0, 4));

    private static bool IsLeftover(string name) =>
        Leftovers.Any(ending => name.EndsWith(ending, StringComparison.Ordinal))
        || name.Contains(".dpkg-", StringComparison.Ordinal)
        || name.Contains(".ucf-", StringComparison.Ordinal);

    private List<(string Path, string Digest)> Walk(string path, int level)
    {
        // Debian's nginx loads every file in sites-enabled, whatever its name.
        var isLoaded = Path.GetDirectoryName(path)?.EndsWith("/sites-enabled", StringComparison.Ordinal) == true;
        if (isIgnored(path) || (!isLoaded && IsLeftover(Path.GetFileName(path))))
            return [];
        try
        {
            // Elsewhere, a link may lead to a disk that only the owner has, or to a server that hangs.
            if (new FileInfo(path).LinkTarget is { } link)
            {
                var target = Path.GetFullPath(link, Path.GetDirectoryName(path)!);
                if (isIgnored(target) || !SystemFolders.Any(folder => RoleDisks.IsWithin(target, folder)))
                    return [(path, Digest(Encoding.UTF8.GetBytes(target)))];
            }

            if (Directory.Exists(path))
                return level < MostLevels ? WalkDirectory(path, level) : [];
            if (
                LibC.statx(LibC.AtCurrentDirectory, path, 0, LibC.BasicStats, out var status) != 0
                || !status.IsRegularFile
            )
                return [];
            var size = (long)status.Size;
            return [(path, Digest(size > MostBytes ? BitConverter.GetBytes(size) : File.ReadAllBytes(path)))];
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return [(path, "unreadable")];
        }
    }

    private List<(string Path, string Digest)> WalkDirectory(string path, int level) =>
        [
            .. Directory
                .GetFileSystemEntries(path)
                .Order(StringComparer.Ordinal)
                .SelectMany(entry => Walk(entry, level + 1))
                .Take(MostFiles),
        ];
}
