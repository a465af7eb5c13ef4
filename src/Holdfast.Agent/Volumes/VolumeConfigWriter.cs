using System.Text.Json;
using Holdfast.Agent.Resources.Volumes;
using Holdfast.Agent.Trust;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Volumes;
using Holdfast.Contracts.Helpers.Volumes;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Volumes;

/// <summary>
/// Keeps each volume's configuration file current on this node. The servers and mounts follow these files, and so need
/// no connection to the agent and outlive it.
/// </summary>
internal sealed class VolumeConfigWriter(
    NodeName self,
    NodeKeys? keys,
    string runDirectory,
    ClusterFeed feed,
    TimeProvider time
)
{
    private readonly Dictionary<RoleName, byte[]> _written = [];
    private ClusterView? _sampled;
    private Task _nextSample = Task.CompletedTask;

    public static VolumeConfig ConfigOf(ClusterView view, RoleSpec volume, NodeName self, NodeKeys? keys)
    {
        var settings = VolumeSettings.Find(volume)!;
        return new(
            VolumeConfig.CurrentVersion,
            self.Value,
            keys?.CertificateFile,
            keys?.KeyFile,
            settings.Port,
            settings.OwnerTimeout,
            view.AttachmentOf(volume.Name) is { } attachment ? PeerOf(view, attachment) : null,
            [.. view.RunningMountsOf(volume.Name).Select(mount => PeerOf(view, mount)).OfType<VolumePeer>()]
        )
        {
            RecordFormat = view.Settings?.Format ?? 0,
            FenceRevision = view.FenceRevision(),
        };
    }

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (!cancellationToken.IsCancellationRequested)
        {
            var state = feed.Current;
            var isMember = state?.View.Nodes.GetValueOrDefault(self).Value is { Kind: NodeKind.Member };
            if (!isMember || !VolumesIn(state!.View).Any())
            {
                await feed.WaitForNewsAsync(state, cancellationToken);
                continue;
            }

            var interval = VolumeConfig.HeartbeatInterval;
            if (_nextSample.IsCompleted)
                (_sampled, _nextSample) = (state.View, Task.Delay(interval, time, cancellationToken));
            WriteAll(state.View);
            await feed.WaitForNewsAsync(state, interval, cancellationToken, _nextSample);
        }
    }

    // One that is being deleted still has processes.
    private static IEnumerable<RoleSpec> VolumesIn(ClusterView view) =>
        view.Roles.Values.Select(role => role.Value).Where(role => role.Volume is not null);

    private static VolumePeer? PeerOf(ClusterView view, Placement placement) =>
        view.Nodes.GetValueOrDefault(placement.Owner!.Value).Value is { Intent: not NodeIntent.Evicted } node
            ? new(
                node.Name.Value,
                node.Address,
                placement.Epoch.ToString(),
                node.FormerFingerprint is { } former
                    ? [node.CertificateFingerprint, former]
                    : [node.CertificateFingerprint]
            )
            : null;

    private long? HeartbeatOf(ClusterView view, RoleName volume) =>
        view.IsServing(volume) && view.AttachmentOf(volume)?.Owner is { } attached
            ? _sampled?.Leases.GetValueOrDefault(attached).Revision
            : null;

    private void WriteAll(ClusterView view)
    {
        foreach (var volume in VolumesIn(view))
        {
            var config = ConfigOf(view, volume, self, keys) with { ServerHeartbeat = HeartbeatOf(view, volume.Name) };
            var json = JsonSerializer.SerializeToUtf8Bytes(config, VolumeConfigJson.Default.VolumeConfig);
            if (json.AsSpan().SequenceEqual(_written.GetValueOrDefault(volume.Name)))
                continue;
            var files = new VolumeFiles(runDirectory, volume.Name.Value);
            files.CreateDirectory();
            File.WriteAllBytes($"{files.Config}.new", json);
            File.Move($"{files.Config}.new", files.Config, overwrite: true);
            _written[volume.Name] = json;
        }
    }
}
