using Holdfast.Contracts.Volumes;

namespace Holdfast.Management.Tests.Volumes;

internal static class SampleVolume
{
    /// <summary>Gets a volume that is attached to a, used on b and not mounted on c.</summary>
    public static ClusterVolume Degraded { get; } =
        new()
        {
            Name = "data",
            Id = "data/disk",
            Path = "/srv/data",
            Device = "/dev/mapper/data",
            Port = 7600,
            OwnerTimeoutSeconds = 120,
            State = VolumeState.Degraded,
            InMaintenance = false,
            AttachedNode = "a",
            Mounts =
            [
                new("a", VolumeMountState.Attached, ""),
                new("b", VolumeMountState.Online, ""),
                new("c", VolumeMountState.Pending, "starting"),
            ],
            Dependents = [new("web", ["b"])],
            Problems = ["It is not mounted on c: <b>no answer</b>."],
        };
}
