using System.Text.Json.Serialization;

namespace Holdfast.Cluster.Roles;

[JsonConverter(typeof(JsonStringEnumConverter<WriteBackState>))]
public enum WriteBackState
{
    /// <summary>The role stops, and nothing has been written.</summary>
    [JsonStringEnumMemberName("reserved")]
    Reserved,

    /// <summary>The role's owner writes the snapshot.</summary>
    [JsonStringEnumMemberName("writing")]
    Writing,

    /// <summary>The write-back has to be started again.</summary>
    [JsonStringEnumMemberName("failed")]
    Failed,

    /// <summary>The snapshot is on the disk and verified.</summary>
    [JsonStringEnumMemberName("written")]
    Written,
}

/// <summary>
/// Holds a role while a snapshot is written back to one of its disks. As long as the role's record has one, no owner
/// mounts that disk for the role (ADR 89).
/// </summary>
/// <param name="RestartRole">Whether the role was set to online before.</param>
public sealed record WriteBack(WriteBackOrder Order, bool RestartRole)
{
    public WriteBackState State { get; init; }

    /// <summary>Gets how often an owner has begun to write. Only the latest attempt may record its result.</summary>
    public int Attempt { get; init; }

    /// <summary>Gets the store's generation when the write-back was started.</summary>
    public int Generation { get; init; }

    public string? Error { get; init; }

    /// <summary>Whether the disk may hold a part of a snapshot.</summary>
    public bool IsPartial() => Attempt > 0 && State != WriteBackState.Written;
}

/// <summary>Which snapshot is written to which disk.</summary>
/// <param name="Disk">The name of the role's <c>disk</c> resource.</param>
/// <param name="Snapshot">The snapshot's lasting ID.</param>
/// <param name="Path">The image or directory in the snapshot.</param>
/// <param name="Device">A path that does not depend on the disk's content.</param>
/// <param name="DeviceBytes">The disk's size. A disk with another size or WWID is refused.</param>
public sealed record WriteBackOrder(
    string Disk,
    string Vault,
    string PasswordFile,
    string Snapshot,
    string Path,
    string Device,
    long DeviceBytes
)
{
    public string? Wwid { get; init; }

    /// <summary>Gets the file system to create for a file snapshot; null for an image.</summary>
    public string? FileSystem { get; init; }

    /// <summary>Gets the UUID that the disk has afterwards, if it is known.</summary>
    public string? Uuid { get; init; }

    public string? Label { get; init; }

    /// <summary>Gets the UUID that the disk had when the plan was made.</summary>
    public string? ReplacedUuid { get; init; }

    /// <summary>Gets whether the user agreed to erase other data.</summary>
    public bool Overwrite { get; init; }

    /// <summary>Whether both write the same data to the same disk, though perhaps from different copies of a vault.</summary>
    public bool HasSameEffect(WriteBackOrder other) =>
        (Disk, Snapshot, Device, FileSystem) == (other.Disk, other.Snapshot, other.Device, other.FileSystem);
}
