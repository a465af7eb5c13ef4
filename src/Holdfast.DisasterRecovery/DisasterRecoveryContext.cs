using Holdfast.Contracts.Client;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Nodes;
using Holdfast.DisasterRecovery.Appliances;
using Holdfast.DisasterRecovery.Keys;
using Holdfast.DisasterRecovery.Manifests;
using Holdfast.Protection.Reporting;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;

namespace Holdfast.DisasterRecovery;

/// <summary>What planners and steps work with. A command and a job create the same context.</summary>
internal sealed class DisasterRecoveryContext : IDisposable
{
    private readonly Dictionary<string, RemoteClusterClient> _remotes = [];
    private readonly Dictionary<string, string> _fixedManifests = [];
    private IReadOnlyList<Snapshot>? _snapshots;
    private AvailableBlobs? _blobs;

    /// <summary>Gets the vault, locked for reading and with its index loaded.</summary>
    public required VaultRepository Vault { get; init; }

    /// <summary>Gets the vault's directory or URL, without credentials.</summary>
    public required string VaultLocation { get; init; }

    /// <summary>Gets the registered name by which the vault was selected, which also supplies its login and password.</summary>
    public string? VaultName { get; init; }

    /// <summary>Gets an absolute path or <c>sealed:ID</c>; null if the password came from elsewhere.</summary>
    public string? PasswordFile { get; init; }

    /// <summary>Gets this machine's agent, which on an appliance is not the damaged cluster's; null without one.</summary>
    public IClusterClient? LocalAgent { get; init; }

    /// <summary>Gets the temporary appliance of a drill, whose agent is the <see cref="LocalAgent"/>.</summary>
    public Appliance? DrillAppliance { get; init; }

    /// <summary>Gets the name or ID of the cluster that the user chose.</summary>
    public string? ClusterChoice { get; init; }

    /// <summary>Gets the node whose job runs a confirmed plan; null while a plan is made for a user to review.</summary>
    public string? ConfirmedOn { get; init; }

    /// <summary>Gets or sets the time of <c>--as-of</c>. It applies to planning; steps use the plan's snapshots.</summary>
    public DateTimeOffset? AsOf { get; set; }

    /// <summary>Gets or sets the value of <see cref="SuspectOption"/>. It also applies only to planning.</summary>
    public string? Suspect { get; set; }

    /// <summary>Gets or sets the private keys that open sealed manifests and machine backups.</summary>
    public RecoveryKeyRing RecoveryKeys { get; set; } = new();

    public ManifestCatalog Manifests => field ??= new(Vault, SnapshotsAsync);

    public required TimeProvider Time { get; init; }

    /// <summary>Gets what shows a line of progress.</summary>
    public required Action<string> Say { get; init; }

    public required Action<string> Warn { get; init; }

    /// <summary>A vault's location as <see cref="VaultLocation"/> has it.</summary>
    public static string Normalize(string location) =>
        VaultUrl.Parse(location) is VaultUrl.Directory directory
            ? Path.TrimEndingDirectorySeparator(Path.GetFullPath(directory.Path))
            : VaultPlace.Split(location).Place;

    /// <exception cref="HoldfastException"><c>appliance.not-set-up</c>.</exception>
    public async Task<Appliance> RequireApplianceAsync(CancellationToken cancellationToken) =>
        DrillAppliance ?? await Appliance.RequireAsync(LocalAgent, cancellationToken);

    /// <summary>All snapshots, oldest first. The list is read once.</summary>
    public async Task<IReadOnlyList<Snapshot>> SnapshotsAsync(CancellationToken cancellationToken) =>
        _snapshots ??= await ListSnapshotsAsync(cancellationToken);

    /// <summary>The data that the vault can supply. Its pack files are listed once.</summary>
    public async Task<AvailableBlobs> BlobsAsync(CancellationToken cancellationToken) =>
        _blobs ??= await AvailableBlobs.ListAsync(Vault, cancellationToken);

    /// <summary>The layout of this machine's own cluster; null if it has no agent or belongs to none.</summary>
    public async Task<ClusterLayout?> FindLocalLayoutAsync(CancellationToken cancellationToken)
    {
        try
        {
            return LocalAgent is null
                ? null
                : await LocalAgent.CallAsync(DisasterRecoveryApi.GetLayout, cancellationToken);
        }
        catch (HoldfastException error) when (error.Code is "agent.not-running" or "node.unconfigured")
        {
            return null;
        }
    }

    /// <summary>The selector for a cluster's data, with the user's options.</summary>
    public SnapshotSelector SelectorFor(ClusterLayout cluster) =>
        WithOptions(cluster.SelectorAt(Time.GetUtcNow()).WithForksIn(_snapshots ?? []));

    /// <summary>The selector for data of any cluster or none, with the user's options.</summary>
    public SnapshotSelector SelectorForAny() => WithOptions(new(Time.GetUtcNow()));

    /// <summary>The newest manifest of the chosen cluster, or of the only cluster in the vault.</summary>
    /// <exception cref="HoldfastException">Codes <c>manifest.*</c>.</exception>
    public async Task<StoredManifest> RequireManifestAsync(CancellationToken cancellationToken) =>
        await FindManifestAsync(ClusterChoice, cancellationToken) ?? throw Manifests.NotFound(ClusterChoice);

    /// <summary>A cluster's newest manifest. It ignores <see cref="AsOf"/>, because it gives access to the running cluster.</summary>
    /// <param name="cluster">A name or ID; null for the only cluster in the vault.</param>
    public async Task<StoredManifest?> FindManifestAsync(string? cluster, CancellationToken cancellationToken) =>
        await SelectManifestAsync(cluster, asOf: null, cancellationToken) is { } snapshot
            ? await ManifestStore.ReadAsync(Vault, snapshot, cancellationToken)
            : null;

    /// <summary>What is recorded about a running cluster's disks, also by a predecessor.</summary>
    public async Task<ClusterLayout?> FindRecordedLayoutAsync(
        ClusterLayout cluster,
        CancellationToken cancellationToken
    ) =>
        await Manifests.SelectAsync(cluster.SelectorAt(Time.GetUtcNow()), cancellationToken) is { } snapshot
            ? (await ManifestStore.ReadAsync(Vault, snapshot, cancellationToken)).Layout
            : null;

    /// <summary>The chosen cluster's manifest at <see cref="AsOf"/>.</summary>
    /// <exception cref="HoldfastException">Codes <c>manifest.*</c>.</exception>
    public async Task<(Snapshot Snapshot, StoredManifest Manifest)> RequireManifestAsOfAsync(
        CancellationToken cancellationToken
    )
    {
        var snapshot = await SelectManifestAsync(ClusterChoice, AsOf, cancellationToken)
            ?? throw Manifests.NotFound(ClusterChoice);
        return (snapshot, await ManifestStore.ReadAsync(Vault, snapshot, cancellationToken));
    }

    /// <summary>
    /// The manifest for a rebuild. It is that of a predecessor if the chosen cluster has none at <see cref="AsOf"/>,
    /// or is itself the cluster that is rebuilt again.
    /// </summary>
    /// <exception cref="HoldfastException">Codes <c>manifest.*</c>.</exception>
    public async Task<(Snapshot Snapshot, StoredManifest Manifest)> RequireManifestToRebuildAsync(
        ClusterLayout local,
        CancellationToken cancellationToken
    )
    {
        var id = await Manifests.FindClusterAsync(ClusterChoice, Time.GetUtcNow(), cancellationToken);
        var selector = new SnapshotSelector(Time.GetUtcNow()) { Cluster = id, AsOf = AsOf };
        var snapshots = await SnapshotsAsync(cancellationToken);
        if (id is not null && (id == local.Id || ManifestStore.Select(snapshots, selector).Snapshot is null))
        {
            var layout = id == local.Id ? local : (await FindManifestAsync(id, cancellationToken))?.Layout;
            var former = layout?.Predecessors.FirstOrDefault(one =>
                !(AsOf > one.Until)
                && ManifestStore.Select(snapshots, selector with { Cluster = one.Id }).Snapshot is not null
            );
            selector = selector with { Cluster = former?.Id ?? id };
        }

        var snapshot = id is null ? null : await Manifests.SelectAsync(selector, cancellationToken);
        return snapshot is null
            ? throw Manifests.NotFound(ClusterChoice)
            : (snapshot, await ManifestStore.ReadAsync(Vault, snapshot, cancellationToken));
    }

    /// <summary>Fixes the manifest of a cluster that is restored from it, and so accepts only its certificate.</summary>
    /// <param name="snapshot">The manifest's lasting ID.</param>
    public void UseManifest(string clusterId, string snapshot) => _fixedManifests[clusterId] = snapshot;

    /// <summary>The local agent if it belongs to the cluster, or else a TLS client from the cluster's manifest.</summary>
    public async Task<IClusterClient> ConnectAsync(string clusterId, CancellationToken cancellationToken)
    {
        if (_remotes.TryGetValue(clusterId, out var known))
            return known;
        if ((await FindLocalLayoutAsync(cancellationToken))?.Id == clusterId)
            return LocalAgent!;
        var manifest = await FindManifestAsync(clusterId, cancellationToken) ?? throw Manifests.NotFound(clusterId);
        return _remotes[clusterId] = new RemoteClusterClient(manifest.Open(RecoveryKeys), Time);
    }

    public void Dispose()
    {
        foreach (var remote in _remotes.Values)
            remote.Dispose();
    }

    private SnapshotSelector WithOptions(SnapshotSelector selector) =>
        SuspectOption.Apply(selector with { AsOf = AsOf, Known = _snapshots ?? [] }, Suspect);

    private async Task<Snapshot?> SelectManifestAsync(
        string? cluster,
        DateTimeOffset? asOf,
        CancellationToken cancellationToken
    )
    {
        var now = Time.GetUtcNow();
        if (await Manifests.FindClusterAsync(cluster, now, cancellationToken) is not { } id)
            return null;
        return _fixedManifests.TryGetValue(id, out var planned)
            ? (await SnapshotsAsync(cancellationToken)).FirstOrDefault(one => one.LastingId == planned)
            : await Manifests.SelectAsync(new(now) { Cluster = id, AsOf = asOf }, cancellationToken);
    }

    private async Task<IReadOnlyList<Snapshot>> ListSnapshotsAsync(CancellationToken cancellationToken)
    {
        var snapshots = await SnapshotFiles.ListAsync(Vault, VaultWarnings.LeftOut(Warn), cancellationToken);

        // A backup may have finished since the index was read, and its snapshot would look damaged.
        if (snapshots.Any(one => !Vault.Index.TryFind(BlobKind.Tree, one.Tree, out _)))
        {
            await Vault.LoadIndexAsync((_, error) => Warn(error.Message), cancellationToken);
            _blobs = null;
        }

        return snapshots;
    }
}
