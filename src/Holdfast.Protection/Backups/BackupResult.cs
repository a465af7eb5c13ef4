using Holdfast.Protection.Coverage;
using Holdfast.Protection.Databases.Files;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Protection.Backups;

/// <summary>A backup that came to its end.</summary>
/// <param name="Tree">The root tree; it and all below it are in the vault.</param>
/// <param name="Counts">What was counted.</param>
/// <param name="IsComplete">Whether nothing that should be in it is missing.</param>
public sealed record BackupResult(BlobId Tree, BackupCounts Counts, bool IsComplete)
{
    /// <summary>Gets whether no snapshot was saved, because nothing had changed.</summary>
    public bool IsSkipped { get; init; }

    /// <summary>Gets the consistency of the files, or of the stream.</summary>
    public SnapshotConsistency Consistency { get; init; } = SnapshotConsistency.Live;

    /// <summary>Gets the databases that were found among the files.</summary>
    public IReadOnlyList<DatabaseOutcome> Databases { get; init; } = [];

    /// <summary>Gets the files that kept changing while they were read, in order.</summary>
    public IReadOnlyList<string> ChangedFiles { get; init; } = [];

    /// <summary>Gets what was saved and skipped of each source; null for a stream.</summary>
    internal CoverageRecorder? Coverage { get; init; }
}
