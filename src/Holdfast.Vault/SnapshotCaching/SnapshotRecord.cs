using Holdfast.Vault.Snapshots;

namespace Holdfast.Vault.SnapshotCaching;

/// <summary>The plain content of a valid snapshot file.</summary>
/// <param name="Parsed">Null if it was taken from a table.</param>
internal sealed record SnapshotRecord(SnapshotHeader Header, SnapshotSource Source, byte[] Json, Snapshot? Parsed);

/// <summary>A snapshot's host, and its paths as one text.</summary>
internal sealed record SnapshotSource(string Host, string Paths)
{
    public static SnapshotSource Of(Snapshot snapshot) => new(snapshot.Hostname, string.Join('\0', snapshot.Paths));
}
