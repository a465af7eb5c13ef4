using Holdfast.Protection.Machines;
using Holdfast.Protection.Reporting;
using Holdfast.Protection.VolumeSnapshots;

namespace Holdfast.Workers.Vaults;

/// <summary>Describes a machine backup.</summary>
internal static class MachineTexts
{
    /// <summary>Returns one line for each file system: how it was read, or why it was not.</summary>
    public static IEnumerable<string> Describe(MachineDescription machine) =>
        machine
            .Volumes.Select(volume => $"Volume {volume.MountPoint} ({volume.Device}): {HowRead(volume.HeldBy)}")
            .Concat(machine.Excluded.Select(mount => $"Excluded {mount.MountPoint} ({mount.Device}): {mount.Reason}"))
            .Concat(
                machine
                    .UnmountedDevices()
                    .Select(device => $"Excluded {device.Path} ({device.FileSystem}): not mounted")
            )
            .Concat(
                machine.RecoveryKey is { } key
                    ? [$"Node keys and configuration: sealed to recovery key {key}. Spare store copies are excluded."]
                    : []
            )
            .Select(NameText.ForPeople);

    private static string HowRead(SnapshotKind kind) =>
        kind switch
        {
            SnapshotKind.Lvm => "read from an LVM snapshot",
            SnapshotKind.Btrfs => "read from a btrfs snapshot",
            _ => "read live",
        };
}
