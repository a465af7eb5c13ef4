using Holdfast.Protection.Machines;

namespace Holdfast.DisasterRecovery.Tests;

internal static class SampleMachines
{
    /// <summary>UEFI, and LVM on LUKS on RAID 1.</summary>
    internal static MachineDescription Encrypted { get; } =
        new()
        {
            Version = 1,
            Hostname = "b",
            Architecture = "X64",
            Uefi = true,
            KernelRelease = "6.1",
            KernelCommandLine = "",
            Devices =
            [
                new("/dev/sda1", "part", 1, ["/dev/sda"]) { FileSystem = "vfat" },
                new("/dev/md0", "raid1", 1, ["/dev/sda2", "/dev/sdb2"]) { FileSystem = "crypto_LUKS" },
                new("/dev/mapper/secret", "crypt", 1, ["/dev/md0"]) { FileSystem = "LVM2_member" },
                new("/dev/mapper/vg-root", "lvm", 1, ["/dev/mapper/secret"]) { FileSystem = "xfs" },
                new("/dev/mapper/vg-home", "lvm", 1, ["/dev/mapper/secret"]) { FileSystem = "ext4", Uuid = "home" },
                new("/dev/mapper/vg-swap", "lvm", 1, ["/dev/mapper/secret"]) { FileSystem = "swap" },
            ],
            Volumes =
            [
                new("/", "/dev/mapper/vg-root", "xfs", 1, 1),
                new("/home", "/dev/dm-3", "ext4", 1, 1) { Uuid = "home" },
                new("/boot/efi", "/dev/sda1", "vfat", 1, 1),
            ],
            Excluded = [],
            SharedDisks = [],
            Interfaces = [],
        };
}
