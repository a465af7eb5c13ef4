using Holdfast.Protection.Backups;

namespace Holdfast.Protection.FileBackups;

/// <summary>The steps that a cluster adds to a file backup: its running VMs, and the claim of the snapshot.</summary>
public interface IBackupParticipant
{
    /// <summary>Runs before the walk. Returns the files that it saved itself, by their paths.</summary>
    Task<IReadOnlyDictionary<string, PreparedContent>> PrepareAsync(
        HeldSources sources,
        ParentSnapshots parents,
        CancellationToken cancellationToken
    );

    /// <summary>Runs after the walk.</summary>
    SnapshotRecorder CreateRecorder(HeldSources sources, BackupResult result);
}
