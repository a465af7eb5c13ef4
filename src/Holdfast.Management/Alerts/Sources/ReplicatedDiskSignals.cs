using Holdfast.Contracts.Alerts;
using Holdfast.Contracts.ReplicatedDisks;

namespace Holdfast.Management.Alerts.Sources;

/// <summary>The problems of replicated disks. They use the volumes' triggers, which saved rules cover. Pure.</summary>
internal static class ReplicatedDiskSignals
{
    public static IEnumerable<AlertSignal> Of(IEnumerable<ReplicatedDisk> disks) =>
        from disk in disks
        where disk.Health != DiskHealth.Healthy
        let isDown = disk.Health == DiskHealth.Unavailable
        select new AlertSignal
        {
            Trigger = isDown ? AlertTrigger.VolumeUnavailable : AlertTrigger.VolumeDegraded,
            Subject = $"replicated-disk:{disk.Name}",
            Related = disk.Role is null ? [] : [$"role:{disk.Role}"],
            Sentence = $"Replicated disk {disk.Name} is {(isDown ? "unavailable" : "not redundant")}.",
            Because = string.Join(' ', disk.Problems),
            Hint = $"See 'holdfast disk status {disk.Name}'.",
        };
}
