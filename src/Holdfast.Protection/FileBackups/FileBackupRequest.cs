using Holdfast.Protection.Backups;
using Holdfast.Protection.Hooks;
using Holdfast.Protection.Machines;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Protection.FileBackups;

/// <summary>What a <see cref="FileBackup"/> saves, and how.</summary>
public sealed record FileBackupRequest
{
    /// <summary>Gets the sources, the filter and the checkpoints. The operation sets the parent.</summary>
    public required BackupRequest Trees { get; init; }

    public required string Host { get; init; }

    public IReadOnlyList<string> Tags { get; init; } = [];

    /// <summary>Gets the exclude patterns to record. The filter's others are recorded in the coverage.</summary>
    public IReadOnlyList<string> Excludes { get; init; } = [];

    /// <summary>Gets the paths to record; null for the absolute paths of the sources.</summary>
    public IReadOnlyList<string>? Paths { get; init; }

    /// <summary>Gets absent paths, which make the snapshot incomplete without being among its paths.</summary>
    public IReadOnlyList<string> MissingPaths { get; init; } = [];

    /// <summary>Gets the time to record; null for the start of the backup.</summary>
    public DateTimeOffset? Time { get; init; }

    /// <summary>Gets the parent as a user names it; null for the latest snapshot of the same host and paths.</summary>
    public string? Parent { get; init; }

    /// <summary>Gets whether each path is instead compared with the host's last snapshot that contains it.</summary>
    public bool HasParentPerPath { get; init; }

    /// <summary>Gets whether everything is read, without a parent.</summary>
    public bool Force { get; init; }

    /// <summary>Gets whether no snapshot is saved if the parent has the same data.</summary>
    public bool SkipIfUnchanged { get; init; }

    /// <summary>Gets whether a source without data is intended.</summary>
    public bool AllowEmpty { get; init; }

    /// <summary>Gets whether to look for a suspect change. The caller must offer a way to accept one.</summary>
    public bool DetectsSuspectChange { get; init; }

    /// <summary>Gets whether the user accepts every change up to this backup.</summary>
    public bool AcceptsChange { get; init; }

    /// <summary>Gets the mount points of the cluster's own disks, which come and go with their roles.</summary>
    public IReadOnlyCollection<string> OwnMountPoints { get; init; } = [];

    public bool DryRun { get; init; }

    /// <summary>Gets a stream to save as the file <see cref="StreamName"/>, instead of the sources.</summary>
    public Stream? Stream { get; init; }

    public string StreamName { get; init; } = "stdin";

    /// <summary>Gets the size below which the snapshot of a stream is incomplete.</summary>
    public long? MinimumStreamBytes { get; init; }

    /// <summary>Gets what fills the only source, after the pre-command.</summary>
    public Sources.SqlServerStaging? SqlServer { get; init; }

    /// <summary>Gets how to back up this whole machine, instead of the sources.</summary>
    public MachineOptions? Machine { get; init; }

    /// <summary>Gets how to read the sources from btrfs or LVM snapshots; null to read them live.</summary>
    public VolumeSnapshotOptions? VolumeSnapshots { get; init; }

    public BackupHooks Hooks { get; init; } = new();

    public IBackupParticipant? Participant { get; init; }

    /// <summary>Gets the facts to which the operation adds its own.</summary>
    public SnapshotFacts Facts { get; init; } = new() { Node = HostName.Current };
}
