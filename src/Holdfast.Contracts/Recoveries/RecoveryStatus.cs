using System.Text.Json.Serialization;
using Holdfast.Contracts.Formatting;

namespace Holdfast.Contracts.Recoveries;

[JsonConverter(typeof(CamelCaseEnum<RecoveryKind>))]
public enum RecoveryKind
{
    Mount,
    InstantRestore,
    Iscsi,
    Vm,
}

/// <summary>What a running recovery reports about itself.</summary>
public sealed record RecoveryStatus
{
    public required string Id { get; init; }

    public required string Name { get; init; }

    public required RecoveryKind Kind { get; init; }

    public required DateTimeOffset Created { get; init; }

    public required string StateDirectory { get; init; }

    /// <summary>Gets the vault's location; null if only plain image files are served.</summary>
    public string? Vault { get; init; }

    public required IReadOnlyList<string> Snapshots { get; init; }

    /// <summary>Gets where clients find it: a directory, an iSCSI URL or a VNC address.</summary>
    public string? Location { get; init; }

    /// <summary>Gets the size of the changes that discarding it would lose; null if unknown.</summary>
    public long? ChangedBytes { get; init; }

    /// <summary>Gets the progress of hydration or of a mirror; null if there is neither.</summary>
    public RecoveryProgress? Progress { get; init; }

    /// <summary>Gets the disks of an iSCSI target or a virtual machine; null for other kinds.</summary>
    public IReadOnlyList<RecoveryDiskStatus>? Disks { get; init; }

    /// <summary>Gets the database of an instant database restore; otherwise null.</summary>
    public RecoveryDatabaseStatus? Database { get; init; }

    /// <summary>Gets the initiators that are logged in to an iSCSI target or hold a reservation on it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Initiators { get; init; }

    public required IReadOnlyList<RecoveryProblem> Problems { get; init; }
}

/// <param name="Path">The overlay, image file or device that receives the writes.</param>
/// <param name="HasOverlay">False for an image file and for a moved disk. A discard keeps their data.</param>
/// <param name="Snapshot">The snapshot that it started from; null for an image file.</param>
public sealed record RecoveryDiskStatus(int Number, string Path, bool HasOverlay, string? Snapshot = null)
{
    /// <summary>Gets the newest snapshot that the recovery has saved of it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public RecoveryDiskBackup? LastBackup { get; init; }
}

public sealed record RecoveryDiskBackup(string Snapshot, DateTimeOffset Time)
{
    /// <summary>Says which changes of a disk a discard would lose.</summary>
    public static string DescribeUnsaved(int disk, RecoveryDiskBackup? last) =>
        last is null
            ? $"Any changes to disk {disk} are in no backup, unless its clients have made one."
            : $"Any changes to disk {disk} since snapshot {last.Snapshot[..8]} of {Phrases.Instant(last.Time)} are "
                + "in no backup, unless its clients have made one.";
}

/// <param name="StartCommand">The shell command that starts its server; null if unknown.</param>
public sealed record RecoveryDatabaseStatus(string Name, string? StartCommand = null);

/// <param name="Activity">A short phrase such as "Hydrating" or "Mirroring LUN 0 to /dev/sdb".</param>
public sealed record RecoveryProgress(string Activity, long DoneBytes, long TotalBytes, bool IsComplete);

public sealed record RecoveryProblem(string Code, string Message, DateTimeOffset Since);
