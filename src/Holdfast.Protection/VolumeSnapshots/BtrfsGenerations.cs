using Holdfast.Linux.Native;
using Holdfast.Protection.Native;
using Microsoft.Win32.SafeHandles;

namespace Holdfast.Protection.VolumeSnapshots;

/// <summary>Compares a btrfs subvolume with its snapshot by transaction numbers.</summary>
internal static class BtrfsGenerations
{
    // BTRFS_IOC_GET_SUBVOL_INFO, and the offsets of generation and otransid in its structure.
    private const uint GetSubvolumeInfo = 0x81F8943C;
    private const int InfoBytes = 504;
    private const int LastChangedAt = 280;
    private const int CreatedAt = 352;

    /// <summary>Whether nothing was written since the snapshot. The subvolume must be frozen, which commits all writes.</summary>
    public static bool IsUnchangedSince(string subvolume, string snapshot) =>
        Read(subvolume, LastChangedAt) <= Read(snapshot, CreatedAt);

    private static unsafe ulong Read(string subvolume, int offset)
    {
        var descriptor = LibC.open(subvolume, LibC.ReadOnly | LibC.Directory | LibC.CloseOnExec, 0);
        if (descriptor < 0)
            throw VolumeCalls.Failed($"Cannot open '{subvolume}'", "freeze.failed");
        using var handle = new SafeFileHandle(descriptor, ownsHandle: true);
        var info = stackalloc byte[InfoBytes];
        // For a snapshot, Linux 6.18 fills in the structure and returns 1. Only a negative result is an error.
        return LibC.ioctl(handle, GetSubvolumeInfo, info) >= 0
            ? *(ulong*)(info + offset)
            : throw VolumeCalls.Failed($"Cannot read the generation of '{subvolume}'", "freeze.failed");
    }
}
