using Holdfast.Contracts;
using Holdfast.Contracts.Client;
using Holdfast.Contracts.DisasterRecovery;

namespace Holdfast.DisasterRecovery.Manifests;

/// <summary>A volume's disk as the first node that has it sees it.</summary>
/// <param name="Problem">Why there is no <paramref name="Disk"/>, as a clause.</param>
internal sealed record VolumeInspection(DiskFacts? Disk, string? Problem)
{
    public static async Task<VolumeInspection> RunAsync(
        IClusterClient cluster,
        LayoutVolume volume,
        CancellationToken cancellationToken
    )
    {
        var problem = "it has no possible owner";
        foreach (var node in volume.Owners)
        {
            try
            {
                var route = DisasterRecoveryApi.InspectDisk.At(node);
                return new(await cluster.CallAsync(route, new(volume.Device), cancellationToken), null);
            }
            catch (HoldfastException error)
            {
                problem = error.Message.TrimEnd('.');
            }
        }

        return new(null, problem);
    }

    /// <summary>The volume's disk in a manifest. If its device has changed since, only the content still applies.</summary>
    public static DiskFacts? FindRecorded(LayoutVolume volume, ClusterLayout? recorded) =>
        recorded?.Volumes.FirstOrDefault(one => one.Id == volume.Id) is not { Disk: { } disk } then ? null
        : then.Device == volume.Device ? disk
        : disk with { Wwid = null, StablePath = null };
}
