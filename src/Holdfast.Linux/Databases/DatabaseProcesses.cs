using Holdfast.Linux.Mounts;

namespace Holdfast.Linux.Databases;

/// <summary>Finds the database servers on this host and in its containers. Each runs in its data directory.</summary>
public static class DatabaseProcesses
{
    /// <summary>Lists each server once. An account other than root sees only its own.</summary>
    /// <param name="proc">Where procfs is mounted.</param>
    public static IReadOnlyList<DatabaseProcess> Find(string proc = "/proc") =>
        [
            .. ProcessEntry
                .All(proc)
                .Select(TryInspect)
                .OfType<DatabaseProcess>()
                .OrderBy(server => server.Data, StringComparer.Ordinal)
                .ThenBy(server => server.Pid)
                .DistinctBy(server => server.Data),
        ];

    /// <summary>Returns the server that runs in a directory of the host, or null.</summary>
    public static DatabaseProcess? At(string data, string proc = "/proc")
    {
        var path = MountTable.RealPath(data);
        return Find(proc).FirstOrDefault(server => server.Data == data || server.Data == path);
    }

    private static DatabaseProcess? TryInspect(ProcessEntry process)
    {
        try
        {
            return
                IsMainProcess(process)
                && DataDirectories.EngineOf(process.PathOf("cwd")) is { } engine
                && process.Link("cwd") is { } data
                ? Locate(process, new(engine, data, process.Pid))
                : null;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return null; // It has exited, or it belongs to another account.
        }
    }

    private static bool IsMainProcess(ProcessEntry process) =>
        process.Name is ("postgres" or "postmaster" or "mariadbd" or "mysqld" or "mysqld-debug") and var name
        && process.Parent?.Name != name;

    private static DatabaseProcess Locate(ProcessEntry process, DatabaseProcess server)
    {
        var self = process with { Id = "self" };
        var (own, theirs) = (self.Mounts, process.Mounts);
        if (process.Link("ns/mnt") == self.Link("ns/mnt") || MountPaths.Translate("/", theirs, own) == "/")
            return server with { IsInRole = process.Link("ns/pid") != self.Link("ns/pid") };

        // After chroot, the links start at the namespace's root, and the mount table at the process's.
        var inside = Path.Join("/", Path.GetRelativePath(process.Link("root") ?? "/", server.Data));
        return server with
        {
            Data = MountPaths.Translate(inside, theirs, own) ?? process.PathOf("root") + inside,
            DataInside = inside,
            Container = ContainerNames.Of(process, path => MountPaths.Translate(path, theirs, own)),
        };
    }
}
