using Holdfast.Cluster.Data;
using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Settings;
using Holdfast.Configuration;
using Holdfast.Contracts.Client;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Nodes;
using Holdfast.DisasterRecovery.Volumes;
using Holdfast.Store.Backup;
using Holdfast.Vault.Snapshots;

namespace Holdfast.DisasterRecovery.Rebuilds;

/// <summary>Gathers the facts for a rebuild from the vault and the new cluster. It changes nothing.</summary>
/// <param name="local">The new cluster.</param>
internal sealed class RebuildSurvey(
    DisasterRecoveryContext context,
    IClusterClient cluster,
    ClusterLayout local,
    CancellationToken cancellationToken
)
{
    private readonly List<string> _blockers = [];
    private readonly List<string> _warnings = [];
    private readonly List<string> _members =
    [
        .. local
            .Nodes.Where(node => node.Kind == NodeKind.Member)
            .Select(node => node.Name)
            .Order(StringComparer.Ordinal),
    ];

    public async Task<RebuildFacts> GatherAsync(IReadOnlyDictionary<string, string> given)
    {
        var (snapshot, stored) = await context.RequireManifestToRebuildAsync(local, cancellationToken);
        if (stored.Layout.Id == local.Id)
            throw new HoldfastException(
                ErrorKind.Conflict,
                "recover.blocked",
                $"The manifest is of this cluster, {local.Name}, and a rebuild needs a new one. Nothing was changed.",
                "Use 'holdfast cluster restore' for the configuration, or 'holdfast recover volume' for a disk."
            );
        var manifest = stored.Open(context.RecoveryKeys);
        var (former, backup) = (manifest.Layout, BackupFile.Read(manifest.Configuration));
        var (view, options, selector) = (
            backup.ToView(),
            new RebuildOptions(given, former),
            context.SelectorFor(former)
        );
        var skipped = options.Skipped(view.Roles.Keys.Select(role => role.Value));
        var mapping = await MapAsync(options, former, backup, snapshot);
        var status = await cluster.CallAsync(ClusterApi.Get, cancellationToken);
        CheckCluster(status);
        List<Snapshot> snapshots = [.. (await context.SnapshotsAsync(cancellationToken)).Where(selector.Accepts)];
        var isRepeated = local.Predecessors.Count > 0;
        if (local.Predecessors is [var earlier, ..])
            _warnings.Add(
                $"This cluster was already restored at {Phrases.Instant(earlier.Until)}. The rebuild pauses all jobs "
                    + "and starts again from the lost cluster's backups. It uses nothing that was written or backed "
                    + "up here."
            );
        var point = selector.AsOf
            ?? snapshots.Where(DatabaseSurvey.HasData).Select(one => one.Time).Append(snapshot.Time).Max();
        var databaseSurvey = new DatabaseSurvey(context, selector, mapping, isRepeated ? point : selector.AsOf)
        {
            AcceptsStatements = options.AcceptsStatements,
        };

        Dictionary<string, DatabaseSource> databases = [];
        foreach (var role in view.Roles.Values.Select(role => role.Value))
        {
            if (role is { Replication: not null, Deleting: false, Name.Value: var name } && !skipped.Contains(name))
                databases[name] = await databaseSurvey.FindAsync(
                    name,
                    BackupNamesOf(view, name),
                    view.ExpectedDatabase(role.Name)?.Ids.FirstOrDefault(),
                    cancellationToken
                );
        }

        var items = await SelectItemsAsync(backup, former, mapping, databaseSurvey, skipped);
        mapping = mapping with
        {
            DevicePaths = former
                .Volumes.Where(disk => mapping.Devices.ContainsKey(disk.Id))
                .GroupBy(disk => disk.Device)
                .Where(same => same.Count() == 1)
                .ToDictionary(same => same.Key, same => mapping.Devices[same.First().Id]),
            Owners = items
                .Where(item => item is { Role: not null, Node: not null })
                .DistinctBy(item => item.Role)
                .ToDictionary(item => item.Role!, item => item.Node!),
            Databases = databases
                .Where(one => one.Value.Restore is not null)
                .ToDictionary(one => one.Key, one => one.Value.Restore!),
        };
        var preview = await RebuildRestore.RunAsync(cluster, manifest, mapping, dryRun: true, cancellationToken);
        List<RoleSpec> roles =
        [
            .. new ConfigurationMapper(mapping).Map(backup, null).ToView().Roles.Values.Select(role => role.Value),
        ];
        List<RoleFacts> disks = [];
        var survey = new DiskSurvey(context, cluster, local, mapping, options, view);
        foreach (var role in roles.Where(role => !skipped.Contains(role.Name.Value)))
        {
            if (former.Volumes.Where(volume => volume.Role == role.Name.Value).ToList() is { Count: > 0 } volumes)
                disks.Add(await survey.GatherAsync(role, volumes, selector, cancellationToken));
        }

        // Without an earlier rebuild, a restore job stops at the first file that is in the way.
        var hosts = new HostSurvey(context, cluster, mapping);
        var inTheWay =
            _blockers.Count > 0 ? [] : await hosts.FindInTheWayAsync(roles, isRepeated ? items : [], cancellationToken);
        _blockers.AddRange(
            inTheWay.Select(one => HostSurvey.BlockerOf(one, mapping, options.Overwrite)).OfType<string>()
        );
        return new(snapshot, former, view, mapping, roles, local.Id)
        {
            Policies = ConfigurationMapper.PoliciesIn(backup),
            Skipped = skipped,
            Disks = [.. disks.Select(role => DiskSurvey.AllowEmpty(role, items, snapshot))],
            NewDisks = survey.NewDisks,
            Items = items,
            Warnings = _warnings,
            Databases = [.. databases.Values],
            Problems = preview.Problems ?? [],
            Blockers = _blockers,
            Snapshots = snapshots,
            Point = point,
            InTheWay = inTheWay,
            PresentRoles = [.. status.Roles.Select(role => role.Name)],
            LostVaults = mapping.IsRehearsal ? [] : await hosts.FindLostVaultsAsync(former, cancellationToken),
        };
    }

    private static List<string> BackupNamesOf(ClusterView view, string role) =>
        [
            role,
            .. from job in view.Roles.Values.SelectMany(one => one.Value.Resources)
            where job.Type == JobRoles.ResourceType && job.Text(DatabaseJob.RoleKey) == role
            select job.Text("database") ?? role,
        ];

    private async Task<List<RebuildItem>> SelectItemsAsync(
        ClusterBackup backup,
        ClusterLayout former,
        RebuildMapping mapping,
        DatabaseSurvey survey,
        HashSet<string> skipped
    )
    {
        var selector = context.SelectorFor(former);
        var items = new ItemSelector(
            backup,
            former,
            mapping,
            selector,
            await context.SnapshotsAsync(cancellationToken)
        );
        List<DatabaseWanted> databases = [];
        foreach (var job in items.Databases)
        {
            if (await survey.FindStandaloneAsync(job.Name, _warnings, cancellationToken) is { } point)
                databases.Add(point);
        }

        List<RebuildItem> selected = [];
        foreach (var item in items.Select(databases, skipped))
            selected.Add(item.Kind == RebuildItemKind.Files ? await ReadAsync(item) : item);
        return selected;
    }

    private async Task<RebuildItem> ReadAsync(RebuildItem item)
    {
        var blobs = await context.BlobsAsync(cancellationToken);
        var content = await SnapshotContent.ReadAsync(blobs, item.Snapshot!, item.Path, cancellationToken);
        if (content?.MissingBlobs > 0)
            _blockers.Add(
                $"Snapshot {item.Snapshot!.ShortId} of {item.Name} needs data that the vault has lost. Repair the "
                    + $"vault, choose an earlier snapshot with --as-of, or add --skip {item.Source}."
            );
        return item with { Content = content };
    }

    private void CheckCluster(ClusterStatus status)
    {
        if (status.Stopped || status.Maintenance is not null)
            _blockers.Add("The cluster is stopped or in maintenance. Start it, or end the maintenance.");
        if (local.RecordFormat < RecoveryFork.SinceFormat)
            _blockers.Add("The new cluster has an earlier record format. Upgrade it with 'holdfast cluster upgrade'.");
        foreach (var node in status.Nodes.Where(node => _members.Contains(node.Name) && node.State != "up"))
            _blockers.Add($"Node {node.Name} is {node.State}. Start it or evict it.");
    }

    private async Task<RebuildMapping> MapAsync(
        RebuildOptions options,
        ClusterLayout former,
        ClusterBackup backup,
        Snapshot manifest
    )
    {
        List<JobVault> known =
        [
            .. ConfigurationMapper.RegisteredVaults(backup).Values,
            .. former.Vaults.Select(vault => new JobVault(vault.Location, vault.PasswordFile)),
        ];
        var mapping = new RebuildMapping(
            _members,
            options.Nodes(_members),
            options.Devices(),
            options.Addresses(),
            options.ReplacedVault(known.Select(vault => vault.Location).Distinct()) ?? context.VaultLocation,
            new(context.VaultLocation, context.PasswordFile ?? ""),
            new Dictionary<string, Dictionary<string, string>>(),
            options.IsRehearsal
        )
        {
            OwnershipByName = !options.NumericOwners,
            ClusterName = local.Name,
        };

        // The manifest brings the vault's sealed password and login. A temporary file must not replace them.
        var restored = known.Find(vault =>
            vault.Location.TrimEnd('/') == context.VaultLocation.TrimEnd('/')
            && SealedPassword.IsReference(vault.PasswordFile)
        );
        if (restored is not null && !SealedPassword.IsReference(context.PasswordFile))
            return mapping with { Vault = restored };
        var problem = context.PasswordFile is null
            ? "The nodes do not have the vault's password."
            : await NodeVaultCheck.FindProblemAsync(cluster, mapping, manifest.Id, cancellationToken);
        if (problem is not null)
            _blockers.Add($"{problem} {NodeVaultCheck.Hint}");
        return mapping;
    }
}
