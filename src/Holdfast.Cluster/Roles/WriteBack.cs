using System.Text.Json.Serialization;
using Holdfast.Cluster.Upgrades;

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

    /// <summary>The snapshot is on every disk and verified.</summary>
    [JsonStringEnumMemberName("written")]
    Written,

    /// <summary>The role is stopped between two stages or disks. Only a hold that lists its disks has this state.</summary>
    [JsonStringEnumMemberName("waiting")]
    Waiting,
}

/// <summary>
/// Holds a role while a snapshot is written back to its disks. As long as the role's record has one, no owner mounts a
/// changed disk for the role (ADR 89).
/// </summary>
/// <param name="Order">The current disk's.</param>
/// <param name="RestartRole">Whether the role was set to online before.</param>
public sealed record WriteBack(WriteBackOrder Order, bool RestartRole)
{
    public WriteBackState State { get; init; }

    /// <summary>Gets a number that grows whenever an owner begins to write. Only the latest attempt may record its result.</summary>
    public int Attempt { get; init; }

    /// <summary>Gets the store's generation when the write-back was started.</summary>
    public int Generation { get; init; }

    public string? Error { get; init; }

    /// <summary>Gets the progress of each disk; null in a hold of record format 2, which has one disk.</summary>
    [SinceFormat(RoleRecovery.SinceFormat)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<WriteBackDisk>? Disks { get; init; }

    /// <summary>Gets whether the role stays stopped once a disk has changed, as when its disks have mixed times.</summary>
    [SinceFormat(RoleRecovery.SinceFormat)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool LeaveStopped { get; init; }

    public IReadOnlyList<WriteBackDisk> AllDisks() =>
        Disks
        ??
        [
            new(Order)
            {
                IsChanged = Attempt > 0,
                Stage =
                    State == WriteBackState.Written ? WriteBackStage.Written
                    : Attempt > 0 ? WriteBackStage.Prepared
                    : WriteBackStage.Pending,
            },
        ];

    public WriteBackDisk? Find(string disk) => AllDisks().FirstOrDefault(one => one.Order.Disk == disk);

    public WriteBackDisk CurrentDisk() => Find(Order.Disk)!;

    public bool Includes(WriteBackOrder order) => Find(order.Disk)?.Order.HasSameEffect(order) == true;

    /// <summary>Whether the current disk must be prepared before it is written.</summary>
    public bool IsPreparing() => Disks is not null && CurrentDisk().Stage == WriteBackStage.Pending;

    public bool HasChanges() => AllDisks().Any(disk => disk.IsChanged);

    /// <summary>Whether a disk may hold a part of a snapshot, or only some of the disks are written.</summary>
    public bool IsPartial() => HasChanges() && AllDisks().Any(disk => disk.Stage != WriteBackStage.Written);

    /// <summary>Whether the role starts if it is released now.</summary>
    public bool StartsOnRelease() => RestartRole && !IsPartial() && !(LeaveStopped && HasChanges());

    /// <summary>What to name in <c>holdfast recover volume</c> to finish it.</summary>
    public string VolumeName(string role) => AllDisks().Count > 1 ? role : $"{role}/{Order.Disk}";

    public bool Equals(WriteBack? other) =>
        other is not null
        && (Order, RestartRole, State, Attempt, Generation, Error, LeaveStopped)
            == (
                other.Order,
                other.RestartRole,
                other.State,
                other.Attempt,
                other.Generation,
                other.Error,
                other.LeaveStopped
            )
        && (Disks ?? []).SequenceEqual(other.Disks ?? []);

    public override int GetHashCode() => HashCode.Combine(Order, State, Attempt);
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

    /// <summary>Gets whether the files of a file snapshot get their owners by name.</summary>
    [SinceFormat(Settings.RecoveryFork.SinceFormat)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool OwnershipByName { get; init; }

    /// <summary>Whether both write the same data to the same disk, though perhaps from different copies of a vault.</summary>
    public bool HasSameEffect(WriteBackOrder other) =>
        (Disk, Snapshot, Device, FileSystem) == (other.Disk, other.Snapshot, other.Device, other.FileSystem);
}
