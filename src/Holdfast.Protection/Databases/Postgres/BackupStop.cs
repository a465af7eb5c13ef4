namespace Holdfast.Protection.Databases.Postgres;

/// <summary>What a server returns when its backup mode ends.</summary>
/// <param name="Position">The WAL position up to which recovery must replay.</param>
/// <param name="Label">The content of <c>backup_label</c>.</param>
/// <param name="TablespaceMap">The content of <c>tablespace_map</c>; empty without tablespaces.</param>
internal sealed record BackupStop(
    Lsn Position,
    string Label,
    string TablespaceMap,
    DateTimeOffset Time,
    ulong NextTransaction
);
