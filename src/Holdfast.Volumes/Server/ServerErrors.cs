namespace Holdfast.Volumes.Server;

internal static class ServerErrors
{
    public static HoldfastException Unsupported(string directory) =>
        new(
            ErrorKind.Invalid,
            "shared-volume.unsupported-file-system",
            $"{directory} cannot be a shared volume because it is neither on XFS nor on ext4 with a journal.",
            "Use a disk with ext4 or XFS. To add a journal to ext4, run: tune2fs -j DEVICE"
        );

    public static HoldfastException CannotExport(string directory, string cause) =>
        new(
            ErrorKind.Conflict,
            "shared-volume.cannot-export",
            $"{directory} cannot be served as a shared volume: {cause}.",
            "Check that the disk is mounted writable and has free space, and that no other server uses it."
        );

    public static HoldfastException UnknownState(string directory) =>
        new(
            ErrorKind.Conflict,
            "shared-volume.unknown-state",
            $"{directory}/{VolumeServer.StateDirectory} was written by a newer Holdfast, or is damaged.",
            "Upgrade this node. If it is damaged, unmount the volume on every node and delete that directory."
        );

    public static HoldfastException DiskFailed(string directory, string cause) =>
        new(
            ErrorKind.Unavailable,
            "shared-volume.disk-failed",
            $"The disk of the shared volume at {directory} failed: {cause}.",
            "Check the kernel log. Clients wait, and replay their unsynced writes when the volume is back."
        );
}
