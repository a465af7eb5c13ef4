using Holdfast.Protection.Databases.Postgres;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Protection.Databases;

/// <summary>A snapshot of a database, or of its log.</summary>
public sealed record DatabaseSnapshot(Snapshot Snapshot, DatabaseFacts Facts)
{
    /// <summary>Gets whether a database can be restored from it; else it is a piece of log.</summary>
    public bool IsBase => Facts.Type != DatabaseBackupType.Log;

    /// <summary>Gets the last part of a merged snapshot that a restore may use; null for all of it.</summary>
    public MergedPart? EndsWith { get; init; }
}
