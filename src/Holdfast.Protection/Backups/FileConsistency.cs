using Holdfast.Protection.Databases.Files;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Protection.Backups;

/// <summary>Decides the consistency of a file snapshot (docs/design/files.md).</summary>
internal static class FileConsistency
{
    /// <param name="isOneInstant">Whether all sources are volume snapshots of one instant.</param>
    public static SnapshotConsistency Of(bool isOneInstant, IReadOnlyList<DatabaseOutcome> databases, OtherFiles others)
    {
        var usedApi = databases.Any(database => database.Method == DatabaseMethod.BackupApi);
        if (databases.Count > 0 && (others == OtherFiles.None || (others == OtherFiles.Quiet && usedApi)))
            return databases.Min(database => database.Consistency);
        return isOneInstant ? SnapshotConsistency.Crash : SnapshotConsistency.Live;
    }
}
