using Holdfast.Cluster.Nodes;
using Holdfast.Configuration;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Policies;
using Holdfast.Management.Policies.Kinds;

namespace Holdfast.Management.Coverage;

/// <summary>Lists everything that holds data. Pure.</summary>
internal sealed class ItemInventory(ClusterTopology topology, IReadOnlyList<VaultJobFacts> jobs)
{
    public IReadOnlyList<DataItem> List()
    {
        List<DataItem> items = [.. Disks(), .. Databases(), .. VirtualMachines(), .. SyncEndpoints()];
        var listed = items.SelectMany(item => item.Paths.Select(path => KeyOf(item, path))).ToHashSet();
        items.AddRange(JobSources().Where(item => listed.Add(KeyOf(item, item.Paths[0]))));
        return
        [
            Cluster(),
            .. Machines(),
            .. items
                .DistinctBy(item => item.Id)
                .OrderBy(item => item.Kind, StringComparer.Ordinal)
                .ThenBy(item => item.Name, StringComparer.Ordinal),
        ];

        static (string, string?) KeyOf(DataItem item, DataPath path) =>
            (path.Path, path.Disk?.Id ?? item.Node ?? item.Role);
    }

    private static string NameOf(string path, string? node, string? role) =>
        Path.TrimEndingDirectorySeparator(path)
        + (
            node is not null ? $"@{node}"
            : role is not null ? $"@role/{role}"
            : ""
        );

    private static PolicyThing Select(ThingKind kind, string name, string? node = null, string? role = null) =>
        new()
        {
            Kind = kind,
            Name = name,
            Node = role is null ? node : null,
            With = role,
        };

    private static PolicyThing DisksOf(string role) => Select(ThingKind.SharedVolume, $"{role}/*");

    /// <summary>Describes an item of a policy as its own kind does.</summary>
    private DataItem Whole(ThingKind type, string name, string? node)
    {
        var item = new ProtectedThing(type, name, node, null, [], []);
        return item.Class.DataOf(item, topology) with { Selection = [Select(type, name)] };
    }

    private DataItem Cluster() => Whole(ThingKind.Cluster, topology.Cluster.Name, null);

    private IEnumerable<DataItem> Machines() =>
        from node in topology.Cluster.Nodes
        where node.Kind != NodeKind.Witness
        select Whole(ThingKind.Machine, node.Name, node.Name);

    private IEnumerable<DataItem> Disks() =>
        from disk in topology.Disks
        let isVolume = topology.IsClusterVolume(disk)
        select topology.Place(
            new(isVolume ? ItemKinds.Volume : ItemKinds.Disk, isVolume ? disk.Role : disk.Id, [DisksOf(disk.Role)]),
            null,
            disk.Role,
            [disk.Target]
        );

    private IEnumerable<DataItem> Databases()
    {
        foreach (
            var role in topology.Roles.Values.Where(role =>
                role.Resources.Any(resource => resource.Type == "postgresql")
            )
        )
        {
            var name = role.Name.Value;
            var backups = jobs.Select(job => job.Options).OfType<DatabaseJob>().Where(job => job.Role == name);
            yield return new(ItemKinds.Database, name, [Select(ThingKind.Database, name)])
            {
                Class = ItemKindCatalog.Default.Of(ThingKind.Database),
                NeedsConsistency = true,
                Role = name,
                Nodes = topology.PossibleOwners(name),
                SystemId = topology.SystemIds.GetValueOrDefault(name),
                BackupNames = [name, .. backups.Select(job => job.Name)],
            };
        }

        var servers = DatabaseServers.Find(topology, jobs);
        foreach (var server in servers)
        {
            var disks = topology.Disks.Where(disk => disk.Role == server.Role).ToList();
            var isOnlyOne = server.Role is not null && servers.Count(other => other.Role == server.Role) == 1;
            var neighbors = servers.Count(other => (other.Container, other.Node) == (server.Container, server.Node));
            var label = neighbors == 1 ? server.Container ?? server.Data : server.Data;
            var name = isOnlyOne || label is null ? server.Role! : NameOf(label, server.Node, server.Role);
            var selection = server.Data is null
                ? DisksOf(server.Role!)
                : Select(ThingKind.Database, server.BackupNames[0], server.Node, server.Role) with
                {
                    Server = new()
                    {
                        Engine = server.Engine,
                        Data = server.Data,
                        Socket = server.Socket,
                    },
                };
            var item = new DataItem(ItemKinds.Database, name, [selection])
            {
                Class = ItemKindCatalog.Default.Of(ThingKind.Database),
                NeedsConsistency = true,
                BackupNames = server.BackupNames,
                IsRecorded = server.Data is not null,
                RoleDisks = [.. disks.Select(disk => disk.Id)],
            };
            yield return topology.Place(
                item,
                server.Node,
                server.Role,
                server.Data is null ? disks.Select(disk => disk.Target) : [server.Data]
            );
        }
    }

    private IEnumerable<DataItem> VirtualMachines()
    {
        foreach (var role in topology.Roles.Values)
        {
            var machines = role.Resources.Where(resource => resource.Type == "virtual-machine").ToList();
            foreach (var machine in machines)
            {
                var name = machines.Count == 1 ? role.Name.Value : $"{role.Name}/{machine.Name}";
                var item = topology.Place(
                    new(ItemKinds.VirtualMachine, name, []),
                    null,
                    role.Name.Value,
                    machine.Phrases("disks")
                );
                yield return item with
                {
                    NeedsConsistency = true,
                    IsRecorded = topology.OwnerOf(role.Name.Value) is not null,
                    Selection =
                    [
                        .. item
                            .Paths.Select(path =>
                                path.Disk is { } disk
                                    ? DisksOf(disk.Role)
                                    : Select(ThingKind.Tree, Path.GetDirectoryName(path.Path) ?? "/", role: item.Role)
                            )
                            .DistinctBy(thing => thing.Name),
                    ],
                };
            }
        }
    }

    private IEnumerable<DataItem> SyncEndpoints() =>
        from sync in topology.Syncs
        from endpoint in sync.Endpoints
        let node = endpoint.Role is null ? endpoint.Node : null
        let selection = Select(ThingKind.Tree, Path.TrimEndingDirectorySeparator(endpoint.Path), node, endpoint.Role)
        select topology.Place(
            new(ItemKinds.SyncEndpoint, $"{sync.Name}/{endpoint.Name}", [selection]),
            node,
            endpoint.Role,
            [endpoint.Path]
        );

    // A policy's node item lists the volumes of a machine, which is an item already.
    private IEnumerable<DataItem> JobSources() =>
        from job in jobs
        where job.Options is BackupJob or ImageJob && job.Thing?.StartsWith("node:", StringComparison.Ordinal) != true
        from path in job.Options.DataPaths()
        let isImage = job.Options is ImageJob
        let selection = Select(
            isImage ? ThingKind.Image : ThingKind.Tree,
            Path.TrimEndingDirectorySeparator(path),
            job.Node ?? topology.OnlyNode(job.Role),
            job.Role
        )
        let name = NameOf(path, job.Node, job.Role)
        select topology.Place(
            new(isImage ? ItemKinds.Image : ItemKinds.Directory, name, [selection]),
            job.Node,
            job.Role,
            [path]
        );
}
