using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Contracts.Jobs;

namespace Holdfast.Management.Coverage;

/// <summary>Finds the database servers that are not replicated roles: in jobs, in roles and on machines. Pure.</summary>
internal static class DatabaseServers
{
    private const string Postgres = "postgresql";
    private const string MariaDb = "mariadb";

    public static IReadOnlyList<Server> Find(ClusterTopology topology, IReadOnlyList<VaultJobFacts> jobs)
    {
        var ofJobs =
            from job in jobs
            let options = job.Options as DatabaseJob
            where options is { Role: null } && !job.IsWal
            select new Server(options.Engine ?? Postgres, options.Directory, job.Node, job.Role, [options.Name]);
        var ofRoles =
            from role in topology.Roles.Values
            from resource in role.Resources
            let found = Recognize(resource)
            where found.Engine is not null
            select new Server(found.Engine!, found.Data, null, role.Name.Value, [])
            {
                Socket = found.Engine == MariaDb ? SocketOf(resource) : null,
            };
        var observed = topology.DatabaseServers.ToLookup(
            seen => seen.Server.InRole == true,
            seen => new Server(seen.Server.Engine, seen.Server.Data, seen.Node, null, [])
            {
                Container = seen.Server.Container,
            }
        );
        var engines = observed
            .SelectMany(same => same)
            .Select(server => Normalize(server, topology))
            .ToLookup(PlaceOf, server => server.Engine);

        var all = ofJobs.Concat(ofRoles).Concat(observed[false]).Select(server => Normalize(server, topology)).ToList();
        return
        [
            .. from server in all
            where server.Data is not null || IsOnlyTraceOfItsRole(server)
            group server by PlaceOf(server) into same
            let first = same.First()
            select first with
            {
                Engine = engines[same.Key].FirstOrDefault(first.Engine),
                Container = same.Select(server => server.Container).FirstOrDefault(name => name is not null),
                Socket = same.Select(server => server.Socket).FirstOrDefault(socket => socket is not null),
                BackupNames = [.. same.SelectMany(server => server.BackupNames).Append(DefaultName(first)).Distinct()],
            },
        ];

        bool IsOnlyTraceOfItsRole(Server server) =>
            topology.Disks.Any(disk => disk.Role == server.Role)
            && !all.Any(other => other.Role == server.Role && other.Data is not null);
    }

    private static (string? Data, string? Owner) PlaceOf(Server server) => (server.Data, server.Role ?? server.Node);

    private static string DefaultName(Server server) =>
        ProtectionPolicy.ShortName(
            server.Role ?? server.Node ?? server.Engine,
            $"{server.Data}@{server.Role ?? server.Node}"
        );

    /// <summary>A server whose data is on a role's disk belongs to that role, wherever it was seen.</summary>
    private static Server Normalize(Server server, ClusterTopology topology)
    {
        if (server.Data is null)
            return server;
        var node = server.Node ?? topology.OnlyNode(server.Role);
        var path = topology.Locate(server.Data, node, server.Role);
        var role = server.Role ?? (path.IsOnClusterVolume ? null : path.Disk?.Role);
        return server with { Data = path.Path, Role = role, Node = role is null ? node : null };
    }

    private static (string? Engine, string? Data) Recognize(ResourceSpec resource)
    {
        switch (resource.Type)
        {
            case "process" or "script":
                var words = CommandOf(resource);
                // An account is often called postgres too, so a bare word counts only with a data directory.
                var data = ValueOf(words, "-D")
                    ?? ValueOf(words, "--pgdata")
                    ?? Absolute(resource.Map("environment").GetValueOrDefault("PGDATA"));
                if (
                    data is not null
                    && words.Any(word => Path.GetFileName(word) is "postgres" or "postmaster" or "pg_ctl")
                )
                    return (Postgres, data);
                return words.Any(word =>
                    Path.GetFileName(word) is "mariadbd" or "mysqld" or "mariadbd-safe" or "mysqld_safe"
                )
                    ? (MariaDb, ValueOf(words, "--datadir"))
                    : default;
            case "ocf":
                var parameters = resource.Map("parameters");
                return resource.Text("agent")?.Split(':')[^1] switch
                {
                    "pgsql" => (Postgres, Absolute(parameters.GetValueOrDefault("pgdata"))),
                    "mysql" => (MariaDb, Absolute(parameters.GetValueOrDefault("datadir"))),
                    _ => default,
                };
            case "service":
                return resource.Text("service")?.Split('@', '.', '-')[0] switch
                {
                    "postgresql" => (Postgres, null),
                    "mariadb" or "mysql" or "mysqld" => (MariaDb, null),
                    _ => default,
                };
            default:
                return default;
        }
    }

    private static List<string> CommandOf(ResourceSpec resource) =>
        [
            .. resource
                .List(resource.Type == "process" ? "command" : "online")
                .SelectMany(word => word.Contains(" -", StringComparison.Ordinal) ? word.Split(' ') : [word]),
        ];

    private static string? SocketOf(ResourceSpec resource) =>
        ValueOf(CommandOf(resource), "--socket") ?? Absolute(resource.Map("parameters").GetValueOrDefault("socket"));

    private static string? ValueOf(List<string> words, string option)
    {
        var at = words.FindIndex(word => word.StartsWith(option, StringComparison.Ordinal));
        return at < 0
            ? null
            : Absolute(
                words[at] == option ? words.ElementAtOrDefault(at + 1) : words[at][option.Length..].TrimStart('=')
            );
    }

    private static string? Absolute(string? path) => path is ['/', ..] ? path : null;

    /// <param name="Data">Its data directory; null if only its role is known.</param>
    /// <param name="BackupNames">Its names in vaults: those of its jobs, then the one that a new policy would use.</param>
    public sealed record Server(
        string Engine,
        string? Data,
        string? Node,
        string? Role,
        IReadOnlyList<string> BackupNames
    )
    {
        /// <summary>Gets MariaDB's socket, if its role names one.</summary>
        public string? Socket { get; init; }

        /// <summary>Gets the name of the container in which it was seen running.</summary>
        public string? Container { get; init; }
    }
}
