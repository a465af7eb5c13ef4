using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Fleet;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Nodes;
using Holdfast.DisasterRecovery.Volumes;
using Holdfast.Protection.Databases;
using Holdfast.Protection.Patterns;
using Holdfast.Store.Backup;
using Holdfast.Vault.Snapshots;

namespace Holdfast.DisasterRecovery.Rebuilds;

/// <summary>Finds the items of a rebuild in the former backup jobs, and decides where each goes. Pure.</summary>
/// <param name="snapshots">All snapshots of the vault.</param>
internal sealed class ItemSelector(
    ClusterBackup backup,
    ClusterLayout former,
    RebuildMapping mapping,
    SnapshotSelector selector,
    IReadOnlyList<Snapshot> snapshots
)
{
    private readonly ClusterView _view = backup.ToView();
    private readonly PolicyJobMapper _renamer = new(mapping);
    private readonly ItemJobs _jobs = new(backup, mapping);
    private readonly Dictionary<string, string> _nodeByRole = [];

    /// <summary>Gets the base backup jobs of the databases that are not replicated roles.</summary>
    public IEnumerable<DatabaseJob> Databases =>
        Roles.Select(StartRules.OptionsOf).OfType<DatabaseJob>().Where(IsStandalone).DistinctBy(job => job.Name);

    private IEnumerable<RoleSpec> Roles => _view.Roles.Values.Select(role => role.Value).Where(role => !role.Deleting);

    /// <param name="databases">The restore point of each of the <see cref="Databases"/> that has one.</param>
    /// <param name="skipped">The roles and jobs that the user excluded.</param>
    /// <returns>The items, each after any that contains it.</returns>
    public List<RebuildItem> Select(IReadOnlyList<DatabaseWanted> databases, IReadOnlyCollection<string> skipped)
    {
        // With fewer hosts, two nodes' items can have the same target. The replaced node's own item wins.
        var items = Roles
            .SelectMany(job => ItemsOf(job, databases))
            .OfType<RebuildItem>()
            .Where(item => !IsSkipped(item) && AddsToItsDisk(item))
            .OrderBy(item => item.FormerNode is { } node && !mapping.Nodes.ContainsKey(node))
            .ThenBy(item => item.Kind)
            .ThenByDescending(item => item.Snapshot!.Time)
            .DistinctBy(item => (item.Node, item.Path))
            .ToList();
        var databaseItems = items.FindAll(item => item.Kind == RebuildItemKind.Database);
        items.RemoveAll(item =>
            item is { Kind: RebuildItemKind.Files, Volume: not null }
            && databaseItems.Exists(database => PathParts.IsIn(item.Path, database.Path))
        );
        if (FindFleet(items) is { } fleet && !IsSkipped(fleet))
            items.Add(fleet);
        return
        [
            .. items
                .OrderBy(item => item.Path, StringComparer.Ordinal)
                .Select(item =>
                    item.Kind == RebuildItemKind.Files ? _jobs.ForFiles(item, Within(item), DiskSnapshotOf(item)) : item
                ),
        ];

        bool IsSkipped(RebuildItem item) => new[] { item.Source, item.Role, item.Volume?.Role }.Any(skipped.Contains);

        IEnumerable<string> Within(RebuildItem outer) =>
            items
                .Where(item => item.Node == outer.Node && item.Kind != RebuildItemKind.Fleet)
                .Select(item => item.Path)
                .Concat(former.Volumes.Select(volume => volume.Path))
                .Where(path => path != outer.Path && PathParts.IsIn(path, outer.Path));
    }

    private static bool IsStandalone(DatabaseJob job) => job is { Role: null, Settings.Type: not "log" };

    private IEnumerable<RebuildItem?> ItemsOf(RoleSpec job, IReadOnlyList<DatabaseWanted> databases) =>
        StartRules.OptionsOf(job) switch
        {
            BackupJob files => from path in files.DataPaths()
            let item = Find(job, RebuildItemKind.Files, files.Host, path)
            where item is not null
            select item with
            {
                IsDump = files.SqlServer is not null || files.Settings.PreCommand is not null,
            },
            ImageJob image when Find(job, RebuildItemKind.Image, image.Host, image.Path) is { } item =>
            [
                _jobs.ForImage(item),
            ],
            DatabaseJob database when IsStandalone(database) => databases
                .Where(point => point.Name == database.Name)
                .Select(point => FindDatabase(job, database, point)),
            _ => [],
        };

    private RebuildItem? Find(RoleSpec job, RebuildItemKind kind, string host, string declared)
    {
        var path = PathParts.Clean(declared);
        var chain = snapshots.Where(one =>
            one.Hostname == host
            && one.Paths.Any(source => PathParts.IsIn(path, source))
            && DatabaseFacts.Of(one) is null
        );
        var selected = selector.Select(chain, path);
        var item = new RebuildItem(kind, path, job.Name.Value)
        {
            Snapshot = selected.Snapshot,
            Warnings = selected.Warnings,
            Backups = NewNamesOf([job]),
        };
        return item.Snapshot is null ? null : Place(item, job);
    }

    private RebuildItem? FindDatabase(RoleSpec job, DatabaseJob database, DatabaseWanted point)
    {
        var all = Roles.Where(one => (StartRules.OptionsOf(one) as DatabaseJob)?.Name == database.Name).ToList();
        var log = all.Select(StartRules.OptionsOf).OfType<DatabaseJob>().FirstOrDefault(one => !IsStandalone(one));
        var spool = log is { Role: null, ReadsSpool: false } ? "" : log?.Directory; // A binary log has no spool.
        var item = new RebuildItem(RebuildItemKind.Database, PathParts.Clean(database.Directory), job.Name.Value)
        {
            Snapshot = snapshots.First(one => one.Id == point.Base),
            Backups = NewNamesOf(all),
        };

        // A restore needs an empty directory, which a mount point is not.
        return Place(item, job) is { } placed && placed.Path != placed.Volume?.Path
            ? _jobs.ForDatabase(placed, point, database.Programs, spool, DiskSnapshotOf(placed))
            : null;
    }

    private RebuildItem? FindFleet(List<RebuildItem> items)
    {
        var found =
            from role in Roles
            from server in role.Resources
            where server.Type == FleetServerLink.ResourceType
            let path = PathParts.Clean(server.RequiredText("path"))
            let item = Place(new(RebuildItemKind.Fleet, path, role.Name.Value), role)
            where item is not null
            select IsOnRestoredDisk(item) || items.Exists(files => Contains(files, item))
                ? _jobs.ForRestoredFleet(item)
                : _jobs.ForFleet(item, role, server);
        return found.FirstOrDefault();

        static bool Contains(RebuildItem outer, RebuildItem inner) =>
            (outer.FormerNode, outer.Volume) == (inner.FormerNode, inner.Volume)
            && PathParts.IsIn(inner.Path, outer.Path);
    }

    /// <returns>Null if the configuration does not show that the data was on a lost disk or member.</returns>
    private RebuildItem? Place(RebuildItem item, RoleSpec job)
    {
        var role = job.IsJobOnly()
            ? Roles.FirstOrDefault(one => job.Affinity.Any(other => other.Required && other.Role == one.Name))
            : job;
        var members = former.Nodes.Where(node => node.Kind == NodeKind.Member).Select(node => node.Name).ToList();
        var declared = (role ?? job).PossibleOwners;
        var owners = members.FindAll(node => declared.IsEmpty || declared.Contains(new(node)));
        if (owners.Count == 0 || former.Volumes.Any(one => one.Device == item.Path))
            return null;
        item = item with { Role = role?.Name.Value };
        if (former.Volumes.Where(one => PathParts.IsIn(item.Path, one.Path)).MaxBy(one => one.Path.Length) is { } disk)
            return item with { Volume = disk };
        if (SystemPaths.Overlap(item.Path))
            return null;

        // What any node could back up is on network storage, which may still be in use.
        if (owners.Count > 1 && role is not { Mode: RoleMode.Single, Replication: null, Volume: null })
            return null;
        var lost = owners.Find(node => node == item.Snapshot?.Facts.Node) ?? owners[0];
        var next = mapping.MapOwners([lost, .. owners])[0];
        if (item.Role is { } name && !_nodeByRole.TryAdd(name, next))
            next = _nodeByRole[name];
        return item with { FormerNode = lost, Node = next };
    }

    private bool AddsToItsDisk(RebuildItem item) =>
        DiskSnapshotOf(item) is not { } disk
        || item.Kind == RebuildItemKind.Database
        || (item.Kind == RebuildItemKind.Files && (item.Snapshot!.Time > disk.Time || Excludes(disk, item.Path)));

    // No real file has this name, so only a pattern for all of the directory's content matches it.
    private static bool Excludes(Snapshot snapshot, string directory)
    {
        var (coverage, any) = (snapshot.Facts.Coverage, $"{directory}/\u0001");
        return new PatternList([.. snapshot.Excludes, .. coverage?.Excludes ?? []]).Match(any).Matches
            || new PatternList(coverage?.ExcludesIgnoringCase ?? [], ignoreCase: true).Match(any).Matches
            || (coverage?.Skipped ?? []).Any(path => PathParts.IsIn(directory, path));
    }

    private bool IsOnRestoredDisk(RebuildItem item) => DiskSnapshotOf(item) is not null;

    private Snapshot? DiskSnapshotOf(RebuildItem item) =>
        item.Volume is { } disk ? VolumeSnapshots.Select(selector, snapshots, disk, disk.Disk?.Uuid).Snapshot : null;

    private List<string> NewNamesOf(IEnumerable<RoleSpec> jobs) =>
        [.. jobs.Select(job => _renamer.Map(job)?.Name.Value).OfType<string>()];
}
