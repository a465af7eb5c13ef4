using Holdfast.Contracts.Alerts;
using Holdfast.Contracts.Volumes;

namespace Holdfast.Management.Alerts.Sources;

/// <summary>The problems of cluster shared volumes as alert signals. The rules' delays outlast a move. Pure.</summary>
internal static class VolumeSignals
{
    public static IEnumerable<AlertSignal> Of(IEnumerable<ClusterVolume> volumes) =>
        from volume in volumes
        where volume.State is VolumeState.Unavailable or VolumeState.Degraded
        let isDown = volume.State == VolumeState.Unavailable
        select new AlertSignal
        {
            Trigger = isDown ? AlertTrigger.VolumeUnavailable : AlertTrigger.VolumeDegraded,
            Subject = $"shared-volume:{volume.Name}",
            Related = [$"role:{volume.Name}"],
            Sentence = isDown
                ? $"Shared volume {volume.Name} is unavailable, so I/O on {volume.Path} waits or fails."
                : $"Shared volume {volume.Name} is not mounted on every member.",
            Because = string.Join(' ', volume.Problems),
            Hint = isDown
                ? $"'holdfast role explain {volume.Name}' shows what it waits for."
                : $"Check that every member can reach TCP port {volume.Port} of {volume.AttachedNode}, "
                    + $"and see 'holdfast events --role {volume.Name}'.",
        };
}
