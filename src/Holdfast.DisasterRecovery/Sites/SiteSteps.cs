using Holdfast.Agent.Recovery;
using Holdfast.Blocks.Machines;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Nodes;
using Holdfast.DisasterRecovery.Manifests;
using Holdfast.DisasterRecovery.Storage;

namespace Holdfast.DisasterRecovery.Sites;

/// <summary>The steps of <c>recover site</c>: storage, the nodes, and then the roles.</summary>
internal sealed class SiteSteps(RecoveryPlan plan, IGuestMachines? machines = null)
{
    private readonly GuestSteps _guests = new(plan, machines);

    private Guest Seed => _guests.Guests.Single(guest => guest.Node.Name == plan.Parameters[SitePlanner.SeedParameter]);

    private List<Guest> Others => [.. _guests.Guests.Except([Seed])];

    private string ManifestId => plan.Snapshots.Single(one => one.Kind == SitePlanner.ManifestKind).Id;

    public IEnumerable<ScenarioStep> All()
    {
        var hasVolumes = plan.Parameters.ContainsKey(StoragePlanner.StartParameter);
        var storage = (hasVolumes ? new StorageSteps(plan).All() : []).ToLookup(step => step.Id.Split(':')[0]);
        ScenarioStep[] steps =
        [
            .. storage["serve"],
            _guests.Boot(Seed, SeedAsync, alsoAbsent: Others),
            .. Others.Select(guest => _guests.Boot(guest, (context, stop) => JoinAsync(context, guest, stop))),
            _guests.AwaitStore(Seed),
            .. _guests.CompleteJoin(Others),
            .. storage["stop"],
            .. storage["switch"],
            new("start-cluster", "Start the cluster", StartClusterAsync),
            .. storage["start"],
        ];
        return steps.Select(WithPlannedManifest);
    }

    /// <summary>Makes a step reach the restored cluster through its own manifest, which need not be the newest.</summary>
    public ScenarioStep WithPlannedManifest(ScenarioStep step) =>
        step with
        {
            RunAsync = (context, stop) =>
            {
                context.UseManifest(plan.ClusterId, ManifestId);
                return step.RunAsync(context, stop);
            },
        };

    private async Task<FirstBoot> SeedAsync(DisasterRecoveryContext context, CancellationToken cancellationToken)
    {
        var manifest = await ReadManifestAsync(context, cancellationToken);
        var tokens = Others.ToDictionary(guest => guest.Node.Name, guest => TokenOf(guest, manifest));
        return FirstBoot.Recover(RestoredSettings.ForSite(manifest.Configuration), manifest.Keys.ClusterKey, tokens);
    }

    private async Task<FirstBoot> JoinAsync(DisasterRecoveryContext context, Guest guest, CancellationToken stop) =>
        GuestSteps.Join(guest, TokenOf(guest, await ReadManifestAsync(context, stop))).AwaitingStore(Seed.Store);

    private string TokenOf(Guest guest, ClusterManifest manifest) =>
        ReplacementToken.Derive(
            manifest.Keys,
            manifest.ReadConfiguration(),
            Seed.Node,
            $"{ManifestId} {guest.Directory}"
        );

    private async Task<ClusterManifest> ReadManifestAsync(DisasterRecoveryContext context, CancellationToken stop)
    {
        var snapshot = (await context.SnapshotsAsync(stop)).FirstOrDefault(one => one.LastingId == ManifestId)
            ?? throw ManifestStore.NotFound(plan.ClusterId);
        return (await ManifestStore.ReadAsync(context.Vault, snapshot, stop)).Open(context.RecoveryKeys);
    }

    private async Task StartClusterAsync(DisasterRecoveryContext context, CancellationToken cancellationToken) =>
        await (await context.ConnectAsync(plan.ClusterId, cancellationToken)).CallAsync(
            ClusterApi.Start,
            cancellationToken
        );
}
