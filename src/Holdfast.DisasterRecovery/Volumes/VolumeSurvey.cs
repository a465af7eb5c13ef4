using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Contracts;
using Holdfast.Contracts.Client;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Nodes;
using Holdfast.Vault.Snapshots;

namespace Holdfast.DisasterRecovery.Volumes;

/// <summary>Gathers the facts for the recovery of a role's disks from the vault and the cluster. It changes nothing.</summary>
internal sealed class VolumeSurvey(
    DisasterRecoveryContext context,
    IClusterClient cluster,
    CancellationToken cancellationToken
)
{
    private readonly List<string> _problems = [];
    private readonly Dictionary<string, JobVault?> _nodeVaults = [];
    private List<string> _owners = [];

    private OwnerQueries Owners => new(context, cluster, _owners, cancellationToken);

    public static async Task<IClusterClient> ConnectAsync(
        DisasterRecoveryContext context,
        CancellationToken cancellationToken
    ) => await context.ConnectAsync(await FindClusterAsync(context, cancellationToken), cancellationToken);

    /// <summary>Finds one volume by <c>ROLE/RESOURCE</c>, or all disks of a role.</summary>
    /// <exception cref="HoldfastException">Code <c>volume.not-found</c>.</exception>
    private static List<LayoutVolume> Find(ClusterLayout layout, string name) =>
        layout.Volumes.Where(volume => volume.Id == name || volume.Role == name).ToList() is { Count: > 0 } found
            ? found
            : throw new HoldfastException(
                ErrorKind.NotFound,
                "volume.not-found",
                $"Cluster {layout.Name} has no shared disk, volume or VM '{name}'.",
                NearestName.Of(name, layout.RecoverableNames()) is { } nearest
                    ? $"Did you mean '{nearest}'?"
                    : "List them with 'holdfast volumes'. For another cluster, add --cluster."
            );

    // A machine whose own cluster has shared disks or VMs means that cluster, so a typing error never reaches another.
    private static async Task<string> FindClusterAsync(
        DisasterRecoveryContext context,
        CancellationToken cancellationToken
    )
    {
        var (local, choice) = (await context.FindLocalLayoutAsync(cancellationToken), context.ClusterChoice);
        if (
            local is not null
            && (
                choice is null
                    ? local.Volumes.Count > 0 || local.VirtualMachines is [_, ..]
                    : choice == local.Name || choice == local.Id
            )
        )
            return local.Id;
        return await context.Manifests.FindClusterAsync(choice, context.Time.GetUtcNow(), cancellationToken)
            ?? (choice is null ? local?.Id : null)
            ?? throw Manifests.ManifestStore.NotFound(choice);
    }

    public async Task<RoleFacts> GatherAsync(ClusterLayout layout, string name, VolumeOptions options)
    {
        var status = await cluster.CallAsync(ClusterApi.Get, cancellationToken);
        var volumes = Find(layout, name);
        if (options.Undo is not null)
            throw ScenarioErrors.InvalidOption("undo", "applies only to VMs. Name a safety copy with --snapshot.");
        if (volumes.Count > 1 && options.Device is not null)
            throw ScenarioErrors.InvalidOption(
                "device",
                $"names one disk, but role {name} has several. Choose one: {string.Join(", ", volumes.Select(volume => volume.Id))}."
            );

        var role = (await cluster.CallAsync(RoleApi.Get.At(volumes[0].Role), cancellationToken)).Summary;
        _owners =
        [
            .. volumes[0].Owners.Where(owner => status.Nodes.Any(node => node.Name == owner && node.State == "up")),
        ];
        var recorded = await FindRecordedAsync(layout);
        List<VolumeFacts> disks = [];
        foreach (var volume in volumes)
            disks.Add(await WithDiskAsync(new(layout, volume, role, options), status, recorded));

        var snapshots = await context.SnapshotsAsync(cancellationToken);
        var facts = DiskSnapshots.Assign(new(disks, context.VaultLocation), context.SelectorFor(layout), snapshots);
        disks = [];
        foreach (var disk in facts.Disks)
            disks.Add(await WithContentAsync(disk, recorded));
        return facts with
        {
            Disks = disks,
            Space = options.NoSafetyCopy ? new() : await VaultSpace.ProbeAsync(context, cancellationToken),
        };
    }

    private async Task<VolumeFacts> WithDiskAsync(VolumeFacts facts, ClusterStatus status, ClusterLayout? recorded)
    {
        var volume = facts.Volume;
        facts = facts with
        {
            IsClusterStopped = status.Stopped,
            Dependents =
            [
                .. status.Roles.Where(role =>
                    volume.Dependents.Contains(role.Name) && role.Desired == DesiredState.Online
                ),
            ],
            Former = Manifests.VolumeInspection.FindRecorded(volume, recorded),
            Recorded = recorded
                ?.Volumes.FirstOrDefault(one => one.Id == volume.Id && one.Device == volume.Device)
                ?.Disk,
            Declared = (await InspectAsync(volume.Device, problems: [])).FirstOrDefault().Disk,
            NodeProblems = _problems,
        };
        return facts with { Targets = await InspectAsync(VolumePlanner.DeviceOf(facts), _problems) };
    }

    private async Task<VolumeFacts> WithContentAsync(VolumeFacts facts, ClusterLayout? recorded)
    {
        if (facts.Snapshot is not { } snapshot)
            return facts;
        var blobs = await context.BlobsAsync(cancellationToken);
        if (!_nodeVaults.TryGetValue(snapshot.Id, out var vault))
            _nodeVaults[snapshot.Id] = vault = await FindNodeVaultAsync(facts.Cluster, recorded, snapshot);
        return facts with
        {
            Content = await SnapshotContent.ReadAsync(
                blobs,
                snapshot,
                facts.Volume.Path,
                facts.RoleDisks,
                cancellationToken
            ),
            NodeVault = vault,
        };
    }

    private async Task<ClusterLayout?> FindRecordedAsync(ClusterLayout layout)
    {
        try
        {
            return await context.FindRecordedLayoutAsync(layout, cancellationToken);
        }
        catch (HoldfastException error) when (error.Kind != ErrorKind.Unavailable)
        {
            context.Warn($"The cluster manifest is not used. {error.Message}");
            return null;
        }
    }

    private Task<List<(string Node, DiskFacts Disk)>> InspectAsync(string device, List<string> problems) =>
        Owners.AskAsync(
            node =>
                cluster.CallAsync(
                    DisasterRecoveryApi.InspectDisk.At(node),
                    new InspectDiskRequest(device),
                    cancellationToken
                ),
            problems
        );

    private async Task<JobVault?> FindNodeVaultAsync(ClusterLayout layout, ClusterLayout? recorded, Snapshot snapshot)
    {
        // A confirmed plan needs only one owner that still reads the snapshot, and this job has just read it on one.
        if (
            context is { PasswordFile: { } file, ConfirmedOn: { } self }
            && cluster == context.LocalAgent
            && _owners.Contains(self)
        )
            return new(context.VaultLocation, file);
        return (await Owners.FindVaultAsync(layout.Vaults.Concat(recorded?.Vaults ?? []), snapshot, _problems)).Vault;
    }
}
