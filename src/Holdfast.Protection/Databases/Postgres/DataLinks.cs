using System.IO.Enumeration;
using Holdfast.Protection.Backups;
using Holdfast.Protection.Scanning;

namespace Holdfast.Protection.Databases.Postgres;

/// <summary>Finds the symlinks in a data directory or tablespace, so that the backup saves their targets.</summary>
internal sealed class DataLinks(DatabaseSite site, List<string> warnings)
{
    /// <summary>Whether a server cannot do without a snapshot path, such as <c>/data/base/5</c>.</summary>
    public static bool IsEssential(string path) =>
        path.Split('/') is not ["", "data", var top, ..]
        || top
            is "base"
                or "global"
                or "PG_VERSION"
                or "pg_xact"
                or "pg_multixact"
                or "pg_commit_ts"
                or "pg_twophase"
                or "pg_logical"
                or "pg_tblspc";

    /// <summary>Whether a snapshot path is the link that PostgreSQL keeps for a tablespace.</summary>
    public static bool IsTablespaceLink(string path) => Path.GetDirectoryName(path) == "/data/pg_tblspc";

    /// <summary>
    /// The database user chooses symlinks and includes, but the backup may run as root, and a restore gives every
    /// file to that user. So only that user's directories, and files that the user may read, are followed.
    /// </summary>
    public static bool MayFollow(string path, FileOwner owner)
    {
        var stat = FileStat.Of(LinuxPath.Of(path), follow: true);
        var readable = stat.Gid == owner.Group ? UnixFileMode.GroupRead : UnixFileMode.OtherRead;
        return stat.Uid == owner.User
            || (stat.Type == Vault.Trees.NodeType.File && ((UnixFileMode)stat.Mode).HasFlag(readable));
    }

    /// <summary>The source itself and one more source for each symlink below it.</summary>
    /// <exception cref="HoldfastException"><c>database.link-unusable</c></exception>
    public List<BackupSource> Expand(BackupSource source)
    {
        var root = RealPath.Of(source.ReadFrom);
        List<BackupSource> sources = [source with { ReadFrom = root }];
        Visit(source.Path, [root], sources);
        return sources;
    }

    private void Visit(string recorded, string[] directories, List<BackupSource> sources)
    {
        foreach (var entry in LinksAndDirectories(directories[^1]))
        {
            var path = $"{recorded}/{Path.GetFileName(entry)}";
            if (DataFolderFilter.Filter.LeavesOut(path))
                continue;
            if (new FileInfo(entry).LinkTarget is null)
            {
                Visit(path, [.. directories, entry], sources);
            }
            else if (!IsTablespaceLink(path) && Resolve(entry, path, directories) is { } target)
            {
                sources.Add(new(path) { ReadFrom = target });
                Visit(path, [.. directories, target], sources);
            }
        }
    }

    private string? Resolve(string link, string recorded, string[] directories)
    {
        var target = BytePaths.Resolve(link);
        var problem =
            target is null ? "its target does not exist"
            : directories.Any(above => $"{above}/".StartsWith($"{target}/", StringComparison.Ordinal))
                ? "it forms a loop"
            : site.Container?.Contains(target) == false ? "it leads out of the container"
            : !MayFollow(target, site.Owner) ? $"'{target}' does not belong to the database user"
            : null;
        if (problem is null)
            return target;

        var message = $"The target of the symlink '{link}' is not backed up: {problem}.";
        if (IsEssential(recorded))
            throw new HoldfastException(
                ErrorKind.Conflict,
                "database.link-unusable",
                message,
                "Fix the symlink and retry."
            );
        warnings.Add(message);
        return null;
    }

    private static List<string> LinksAndDirectories(string directory)
    {
        if (!Directory.Exists(directory))
            return [];
        try
        {
            return new FileSystemEnumerable<string>(
                directory,
                (ref entry) => entry.ToFullPath(),
                new() { AttributesToSkip = 0 }
            )
            {
                ShouldIncludePredicate = (ref entry) =>
                    entry.IsDirectory || entry.Attributes.HasFlag(FileAttributes.ReparsePoint),
            }.ToList();
        }
        catch (DirectoryNotFoundException)
        {
            return []; // A database was dropped meanwhile.
        }
    }
}
