using System.Text.Json.Serialization;

namespace Holdfast.Contracts.Recoveries;

[JsonConverter(typeof(CamelCaseEnum<RecoveryState>))]
public enum RecoveryState
{
    Running,
    Starting,
    Stopping,
    Stopped,
    Failed,

    /// <summary>Its node or its process does not respond.</summary>
    Unknown,
}

/// <summary>A resource of a role, running or not, or a recovery that was started with a command.</summary>
public sealed record RecoveryInfo
{
    /// <summary>Gets what identifies it in requests: <c>ROLE.RESOURCE</c>, or the ID in its status.</summary>
    public required string Id { get; init; }

    public required string Name { get; init; }

    public required RecoveryKind Kind { get; init; }

    public required RecoveryState State { get; init; }

    /// <summary>Gets why it is not running, if the cluster knows.</summary>
    public string? Reason { get; init; }

    /// <summary>Gets its node; null if its role has no owner, or if no agent was asked.</summary>
    public string? Node { get; init; }

    public string? Role { get; init; }

    public string? Resource { get; init; }

    /// <summary>Gets where its changes are; for the resource of an instant restore, its target.</summary>
    public required string StateDirectory { get; init; }

    public string? Vault { get; init; }

    public required IReadOnlyList<string> Snapshots { get; init; }

    /// <summary>Gets what its process reports; null unless it runs.</summary>
    public RecoveryStatus? Status { get; init; }

    /// <summary>Gets the latest backup that was requested through the cluster.</summary>
    public RecoveryBackup? Backup { get; init; }

    /// <summary>Gets whether discarding it may lose data, and therefore needs confirmation.</summary>
    public bool MayHaveChanges =>
        Kind switch
        {
            RecoveryKind.Mount => false,
            RecoveryKind.InstantRestore when Status?.Progress?.IsComplete == true => false,
            _ => Status?.ChangedBytes != 0,
        };

    public static RecoveryInfo Standalone(RecoveryStatus status, string? node) =>
        new()
        {
            Id = status.Id,
            Name = status.Name,
            Kind = status.Kind,
            State = RecoveryState.Running,
            Node = node,
            StateDirectory = status.StateDirectory,
            Vault = status.Vault,
            Snapshots = status.Snapshots,
            Status = status,
        };

    /// <summary>Whether its progress is that of a mirror, which stays unfinished even when it has caught up.</summary>
    public bool HasMirror() => Kind is RecoveryKind.Iscsi or RecoveryKind.Vm && Status?.Progress is not null;

    /// <summary>Says which of its changes are in no backup, with a space before each sentence.</summary>
    public string DescribeUnsaved() =>
        string.Concat(
            from disk in Status?.Disks ?? []
            where disk.HasOverlay && MayHaveChanges
            select $" {RecoveryDiskBackup.DescribeUnsaved(disk.Number, disk.LastBackup)}"
        );

    /// <summary>What to know before stopping it; null if there is nothing.</summary>
    public string? StopWarning() =>
        HasMirror()
            ? $"The mirror of {Name} is not finished. The next start begins it again and overwrites its target, "
                + "so do not use the target."
            : null;

    /// <exception cref="HoldfastException"><c>recovery.not-running</c>.</exception>
    public RecoveryStatus RequireRunning() =>
        Status
        ?? throw new HoldfastException(
            ErrorKind.Conflict,
            "recovery.not-running",
            $"The state of the recovery {Name} is {State.ToString().ToLowerInvariant()}, not running."
                + (Reason is null ? "" : $" Reason: {Reason}"),
            State is RecoveryState.Stopped or RecoveryState.Failed
                ? $"Start it again: holdfast recovery resume {Name}"
                : "Retry when it is running."
        );

    /// <summary>Refuses the discard of an iSCSI target that has initiators.</summary>
    /// <param name="name">What <c>holdfast recovery discard</c> takes.</param>
    /// <exception cref="HoldfastException"><c>recovery.in-use</c>.</exception>
    public static void RequireNoInitiators(string name, IReadOnlyList<string>? initiators)
    {
        if (initiators is not { Count: > 0 })
            return;
        throw new HoldfastException(
            ErrorKind.Conflict,
            "recovery.in-use",
            $"The recovery {name} is in use by {string.Join(", ", initiators)}, through an iSCSI session or a "
                + "reservation. Nothing was deleted.",
            "While the recovery runs, stop the role that uses its disk, or release the disk and log out. "
                + $"If that machine is lost, run: holdfast recovery discard {name} --force"
        );
    }

    /// <summary>The error for a discard without confirmation.</summary>
    /// <param name="changes">What would be lost, such as "64.0 KiB of changes".</param>
    /// <param name="unsaved">From <see cref="DescribeUnsaved"/>.</param>
    public static HoldfastException Unconfirmed(string name, string changes, string unsaved, string hint) =>
        new(
            ErrorKind.Conflict,
            "recovery.has-changes",
            $"Discarding the recovery {name} would delete {changes}.{unsaved} Nothing was deleted.",
            hint
        );

    /// <summary>What to know before discarding a recovery that has a mirror.</summary>
    public static string UnfinishedMirror(string name) =>
        $"The mirror of {name} is not finished, so its target may be incomplete. To keep the disk, finish it first.";
}

[JsonConverter(typeof(CamelCaseEnum<RecoveryBackupState>))]
public enum RecoveryBackupState
{
    Running,
    Completed,
    Failed,
}

/// <summary>A backup of a disk of a recovery. It continues after the request that started it.</summary>
/// <param name="Snapshot">The new snapshot, once it is completed.</param>
public sealed record RecoveryBackup(
    int Disk,
    DateTimeOffset Started,
    RecoveryBackupState State,
    string Message,
    string? Snapshot = null
);
