using Holdfast.Linux.Databases;
using Holdfast.Protection.Databases.Files;
using Holdfast.Protection.Patterns;
using Holdfast.Protection.Reporting;
using Holdfast.Protection.Scanning;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Restores;

/// <summary>Keeps a restore out of the directories of a running PostgreSQL, MariaDB or MySQL.</summary>
/// <remarks>
/// A server's process tells all its directories. One that this process cannot see is found by its locks instead.
/// </remarks>
internal sealed class RunningDatabaseGuard
{
    private readonly string? _target;
    private readonly Dictionary<(ulong Device, ulong Inode), string> _used = [];

    public RunningDatabaseGuard(string target)
    {
        // A new directory can replace nothing.
        _target = BytePaths.Resolve(target);
        foreach (var server in _target is null ? [] : DatabaseProcesses.Find(HostProc.Path))
        {
            var parts = server.Engine == DataDirectories.Postgres ? PostgresPart.ListOf(server.Data) : [];
            foreach (var path in parts.Select(part => part.ResolvedPath).OfType<string>().Prepend(server.Data))
            {
                if (StatOf(path) is { } stat && !(path != server.Data && PathParts.IsIn(path, server.Data)))
                    _used.TryAdd((stat.Device, stat.Inode), path);
            }
        }
    }

    /// <summary>Call it for each directory in or below which the restore writes.</summary>
    /// <param name="path">Its path in the restored tree.</param>
    /// <exception cref="HoldfastException">Code <c>restore.database-running</c>.</exception>
    public void RequireUnused(string path, bool mayBeDataDirectory)
    {
        if (_target is null || (path != "/" && !mayBeDataDirectory && _used.Count == 0))
            return;
        foreach (var directory in path == "/" ? PathParts.SelfAndAncestors(_target) : [PathParts.Clean(_target + path)])
        {
            if (
                StatOf(directory) is { Type: NodeType.Directory } stat
                && (
                    _used.ContainsKey((stat.Device, stat.Inode))
                    || ((mayBeDataDirectory || path == "/") && IsLocked(directory))
                )
            )
                throw Refusal(directory);
        }
    }

    /// <summary>Refuses to delete the files of a server that the snapshot lacks.</summary>
    /// <inheritdoc cref="RequireUnused" path="/exception"/>
    public void RequireNoDeletion(RestoreRequest request)
    {
        if (_target is null || request.DeleteIn is not { } scope)
            return;
        foreach (var directory in _used.Values.Where(path => PathParts.IsIn(path, _target)))
        {
            if (PostgresPart.Entries(directory).Exists(name => IsDeleted($"{directory}/{name}")))
                throw Refusal(directory);
        }

        bool IsDeleted(string entry) =>
            entry[_target.TrimEnd('/').Length..] is var path
            && scope.Paths.Any(root => PathParts.IsIn(path, root))
            && request.Selection.Select(path).IsSelected
            && StatOf(entry) is { } stat
            && scope.Skipped?.Contains(path, stat) != true;
    }

    private static bool IsLocked(string directory) =>
        DataDirectories.EngineOf(directory) switch
        {
            null => false,
            DataDirectories.Postgres => PostmasterFile
                .TryRead(directory)
                ?.IsSeenRunning(PostgresPart.ListOf(directory)[^1].ResolvedPath) == true,
            _ => MariaDbFileBackup.IsRunning(directory),
        };

    private static FileStat? StatOf(string path)
    {
        try
        {
            return FileStat.Of(LinuxPath.Of(path));
        }
        catch (LinuxError)
        {
            return null;
        }
    }

    private HoldfastException Refusal(string directory)
    {
        var exclude =
            directory != _target && PathParts.IsIn(directory, _target!)
                ? $" exclude {directory[_target!.TrimEnd('/').Length..]} from the restore,"
                : "";
        return new(
            ErrorKind.Conflict,
            "restore.database-running",
            NameText.ForPeople($"A running database server is using {directory}. Nothing was changed."),
            NameText.ForPeople($"Stop the server,{exclude} or restore to another directory.")
        );
    }
}
