namespace Holdfast.Linux.Mounts;

/// <summary>An entry of the mount table.</summary>
/// <param name="Id">The kernel's number for this mount.</param>
/// <param name="DeviceNumber">Major and minor number, such as <c>8:1</c>. All subvolumes of a btrfs share one.</param>
/// <param name="Target">The mount point.</param>
/// <param name="FileSystem">The file system type.</param>
/// <param name="Device">The source that it was mounted from.</param>
/// <param name="IsReadOnly">Whether this mount or its file system is read-only, for example after an error.</param>
/// <param name="IsFileSystemReadOnly">Whether no other mount can write to the file system either.</param>
public sealed record MountedFileSystem(
    string Id,
    string DeviceNumber,
    string Target,
    string FileSystem,
    string Device,
    bool IsReadOnly,
    bool IsFileSystemReadOnly
)
{
    /// <summary>Gets the file system's own options, separated by commas.</summary>
    public string Options { get; init; } = "";

    /// <summary>Gets the directory of the file system that is mounted, as in a bind mount.</summary>
    public string Root { get; init; } = "/";
}
