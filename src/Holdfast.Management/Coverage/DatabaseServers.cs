using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Contracts.Databases;
using Holdfast.Contracts.Jobs;

namespace Holdfast.Management.Coverage;

/// <summary>Finds the database servers that are not replicated roles: in jobs, in roles and on machines. Pure.</summary>
internal static class DatabaseServers
{
    public static IReadOnlyList<Server> Find(ClusterTopology topology, IReadOnlyList<VaultJobFacts> jobs)
    {
        var ofJobs =
            from job in jobs
            let options = job.Options as DatabaseJob
            where options is { Role: null } && !job.IsWal
            let engine = options.Engine ?? EngineCapabilities.Default.Name
            select new Server(engine, options.Directory, job.Node, job.Role, [options.Name]);
        var ofRoles =
            from role in topology.Roles.Values
            from resource in role.Resources
            let engine = EngineCapabilities.All.FirstOrDefault(known => Runs(resource, known.Signature))
            where engine is not null
            select new Server(engine.Name, DataOf(resource, engine.Signature!), null, role.Name.Value, [])
            {
                Socket = engine.UsesBinaryLog ? SocketOf(resource) : null,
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

    private static bool Runs(ResourceSpec resource, ServerSignature? server) =>
        server is not null
        && resource.Type switch
        {
            "process" or "script" => CommandOf(resource).Any(word => server.Programs.Contains(Path.GetFileName(word)))
                && (!server.RequiresData || DataOf(resource, server) is not null),
            "ocf" => resource.Text("agent")?.Split(':')[^1] == server.OcfAgent,
            "service" => server.Services.Contains(resource.Text("service")?.Split('@', '.', '-')[0]),
            _ => false,
        };

    private static string? DataOf(ResourceSpec resource, ServerSignature server) =>
        resource.Type switch
        {
            "process" or "script" => server
                .DataOptions.Select(option => ValueOf(CommandOf(resource), option))
                .Append(Absolute(resource.Map("environment").GetValueOrDefault(server.DataVariable ?? "")))
                .FirstOrDefault(path => path is not null),
            "ocf" => Absolute(resource.Map("parameters").GetValueOrDefault(server.OcfDataParameter)),
            _ => null,
        };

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
        /// <summary>Gets its socket, if its role names one.</summary>
        public string? Socket { get; init; }

        /// <summary>Gets the name of the container in which it was seen running.</summary>
        public string? Container { get; init; }
    }
}
