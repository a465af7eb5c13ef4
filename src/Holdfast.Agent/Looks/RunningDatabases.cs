using Holdfast.Contracts.Nodes;

namespace Holdfast.Agent.Looks;

/// <summary>Discovers database servers. PostgreSQL and MariaDB both run in their data directory.</summary>
internal static class RunningDatabases
{
    /// <summary>Leaves out servers in other PID namespaces, which belong to a role or a container.</summary>
    /// <param name="proc">Where procfs is mounted.</param>
    public static IReadOnlyList<RunningDatabase> Find(string proc)
    {
        var own = Link(Path.Join(proc, "self"), "ns/pid");
        return
        [
            .. Directory
                .EnumerateDirectories(proc)
                .Where(process => char.IsAsciiDigit(Path.GetFileName(process)[0]))
                .Select(process => Inspect(process, own))
                .OfType<RunningDatabase>()
                .Distinct()
                .OrderBy(server => server.Data, StringComparer.Ordinal),
        ];
    }

    private static RunningDatabase? Inspect(string process, string? pidNamespace)
    {
        try
        {
            var engine = File.ReadAllText(Path.Join(process, "comm")).TrimEnd() switch
            {
                "postgres" or "postmaster" => "postgresql",
                "mariadbd" => "mariadb",
                _ => null,
            };
            return engine is not null && Link(process, "ns/pid") == pidNamespace && Link(process, "cwd") is { } data
                ? new(engine, data)
                : null;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return null; // It has exited, or it belongs to another account and the agent is not root.
        }
    }

    private static string? Link(string process, string name) => new FileInfo(Path.Join(process, name)).LinkTarget;
}
