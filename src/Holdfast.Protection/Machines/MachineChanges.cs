namespace Holdfast.Protection.Machines;

/// <summary>Says how a machine differs from its original once it is on one plain ext4 disk with BIOS boot. Pure.</summary>
public static class MachineChanges
{
    /// <summary>What differs in an export or a started VM, which never unseal the node's secrets.</summary>
    public static IEnumerable<string> OnCopy(MachineDescription machine) =>
        machine.RecoveryKey is null
            ? OnSingleDisk(machine)
            : OnSingleDisk(machine)
                .Append(
                    "The node's keys are sealed, so this copy is in no cluster. 'holdfast recover node' restores them."
                );

    /// <summary>The mount points of the volumes that were on an encrypted device.</summary>
    public static IReadOnlyList<string> EncryptedVolumes(MachineDescription machine) =>
        VolumesOn(machine, device => device.Type == "crypt" || device.FileSystem == "crypto_LUKS");

    /// <summary>One sentence for each kind of difference, starting with the loss of encryption.</summary>
    public static IEnumerable<string> OnSingleDisk(MachineDescription machine)
    {
        if (EncryptedVolumes(machine) is [_, ..] encrypted)
        {
            yield return $"Encryption is lost: the files of {List(encrypted)} were encrypted, and are written unencrypted. "
                + "Keep the disk on storage that is encrypted by other means.";
            if (encrypted.Contains("/"))
                yield return "The initrd is not rebuilt, so the boot may wait for the original encrypted device.";
        }

        if (machine.Uefi)
            yield return "The firmware changes from UEFI to BIOS, so Secure Boot is not available.";
        if (VolumesOn(machine, device => device.Type == "lvm") is [_, ..] logical)
            yield return $"LVM is lost: {List(logical)} will not be on logical volumes, so backups cannot use LVM snapshots.";
        if (VolumesOn(machine, device => device.Type.StartsWith("raid", StringComparison.Ordinal)) is [_, ..] arrays)
            yield return $"Software RAID is lost: {List(arrays)} will be on a single disk.";
        if (machine.Volumes is not ([] or [{ FileSystem: "ext4" }]))
            yield return $"The file systems change: one ext4 file system replaces {List(machine.Volumes.Select(one => $"{one.MountPoint} ({one.FileSystem})"))}.";
        if (machine.Devices.Any(device => device.FileSystem == "swap"))
            yield return "Swap is disabled.";
    }

    private static string List(IEnumerable<string> items) => string.Join(", ", items);

    // By UUID too, because a mount may name its device by another path, and btrfs spans several.
    private static List<string> VolumesOn(MachineDescription machine, Func<MachineDevice, bool> isLayer) =>
        [
            .. from volume in machine.Volumes
            let own = machine.Devices.Where(device =>
                device.Path == volume.Device || (volume.Uuid is not null && device.Uuid == volume.Uuid)
            )
            where WithLowerLayers(own, machine.Devices).Any(isLayer)
            select volume.MountPoint,
        ];

    private static HashSet<MachineDevice> WithLowerLayers(
        IEnumerable<MachineDevice> top,
        IReadOnlyList<MachineDevice> all
    )
    {
        HashSet<MachineDevice> found = [];
        Queue<MachineDevice> pending = new(top);
        while (pending.TryDequeue(out var device))
        {
            if (!found.Add(device))
                continue;
            foreach (var lower in all.Where(other => device.Parents.Contains(other.Path)))
                pending.Enqueue(lower);
        }

        return found;
    }
}
