using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Contracts;
using Holdfast.Contracts.Client;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Nodes;
using Holdfast.DisasterRecovery.Volumes;
using Holdfast.Vault.Snapshots;

namespace Holdfast.DisasterRecovery.Rebuilds;

/// <summary>Gathers the facts of <c>recover volume</c> for a role that does not exist yet.</summary>
/// <param name="local">The new cluster.</param>
internal sealed class DiskSurvey(
    DisasterRecoveryContext context,
    IClusterClient cluster,
    ClusterLayout local,
    RebuildMapping mapping,
    RebuildOptions options,
    ClusterView configuration
)
{
    private readonly NewDiskSurvey _replicated = new(cluster, local, configuration, mapping, options.Copies());

    /// <summary>Gets the replicated disks that the surveyed roles need.</summary>
    public List<NewDisk> NewDisks { get; } = [];

    /// <summary>
    /// Gives a role's only disk an empty file system if it has no snapshot, but some of its data is restored from
    /// backups of its own. Pure.
    /// </summary>
    public static RoleFacts AllowEmpty(RoleFacts role, IEnumerable<RebuildItem> items, Snapshot manifest) =>
        role.Disks is [{ Snapshot: null } disk] && items.Any(item => item.Volume?.Id == disk.Volume.Id)
            ? role with
            {
                Disks =
                [
                    disk with
                    {
                        IsCreatedEmpty = true,
                        Snapshot = manifest,
                        Content = new(IsImage: false, disk.Volume.Path, 0),
                    },
                ],
            }
            : role;

    /// <param name="role">The role as it will be restored.</param>
    /// <param name="former">Its disks in the manifest.</param>
    public async Task<RoleFacts> GatherAsync(
        RoleSpec role,
        IReadOnlyList<LayoutVolume> former,
        SnapshotSelector selector,
        CancellationToken cancellationToken
    )
    {
        var layout = local with { Volumes = [.. former.Select(volume => Map(role, volume))] };
        var summary = new RoleSummary(role.Name.Value, null, "", default, "offline", "", DesiredState.Online, "", []);
        List<VolumeFacts> disks = [];
        foreach (var (volume, lost) in layout.Volumes.Zip(former))
        {
            List<string> problems = [];
            var device = mapping.Devices.GetValueOrDefault(volume.Id, volume.Device);
            var created = await _replicated.GatherAsync(volume, cancellationToken);
            if (created?.Disk is { } disk)
                NewDisks.Add(disk);
            var targets = created?.Targets ?? await InspectAsync(volume.Owners, device, problems, cancellationToken);
            var declared =
                device == volume.Device
                    ? targets
                    : await InspectAsync(volume.Owners, volume.Device, [], cancellationToken);
            var chosen = new VolumeOptions(
                Device: mapping.Devices.GetValueOrDefault(volume.Id),
                Overwrite: options.Overwrite || created is not null, // A new disk has an empty file system.
                NoSafetyCopy: options.NoSafetyCopy || targets.TrueForAll(target => target.Disk.IsBlank),
                OwnershipByName: mapping.OwnershipByName
            );
            disks.Add(
                new(layout, volume, summary, chosen)
                {
                    Recorded = volume.Disk,
                    Former = volume.Disk,
                    LostDevice = lost.Device,
                    Declared = declared.FirstOrDefault().Disk,
                    Targets = targets,
                    NodeProblems = problems,
                    CreationProblem = created?.Problem,
                    NodeVault = mapping.Vault,
                }
            );
        }

        var snapshots = await context.SnapshotsAsync(cancellationToken);
        var facts = DiskSnapshots.Assign(new(disks, mapping.Vault.Location), selector, snapshots);
        var blobs = await context.BlobsAsync(cancellationToken);
        disks = [];
        foreach (var disk in facts.Disks)
        {
            var content = disk.Snapshot is { } snapshot
                ? await SnapshotContent.ReadAsync(blobs, snapshot, disk.Volume.Path, disk.RoleDisks, cancellationToken)
                : null;
            disks.Add(disk with { Content = content });
        }

        return facts with
        {
            Disks = disks,
        };
    }

    private LayoutVolume Map(RoleSpec role, LayoutVolume volume) =>
        volume with
        {
            Device = role.Resources.First(disk => disk.Name.Value == volume.Resource).RequiredText("device"),
            Owners = role.PossibleOwners.IsEmpty
                ? mapping.Members
                : [.. role.PossibleOwners.Select(node => node.Value)],
            Recoveries = local.Volumes.FirstOrDefault(present => present.Id == volume.Id)?.Recoveries ?? 0,
        };

    private async Task<List<(string Node, DiskFacts Disk)>> InspectAsync(
        IEnumerable<string> nodes,
        string device,
        List<string> problems,
        CancellationToken cancellationToken
    )
    {
        List<(string, DiskFacts)> found = [];
        foreach (var node in nodes)
        {
            try
            {
                var route = DisasterRecoveryApi.InspectDisk.At(node);
                found.Add((node, await cluster.CallAsync(route, new(device), cancellationToken)));
            }
            catch (HoldfastException error)
            {
                problems.Add($"Node {node}: {error.Message}");
            }
        }

        return found;
    }
}
