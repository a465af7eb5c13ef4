using System.Data.Common;
using System.Text.Json;
using Dapper;
using Holdfast.Contracts.History;
using Holdfast.Management.Repository.Rows;

namespace Holdfast.Management.Repository.Tables;

/// <summary>Reads the catalog except WAL, and parses the JSON columns once per series.</summary>
internal static class SnapshotSeriesQuery
{
    private const string Sql = """
        SELECT snapshots.vault, host, node, paths, shared_volumes, facts, snapshots.id, taken, status,
            proofs.state AS proof_state, proofs.at AS proof_at
        FROM snapshots
        LEFT JOIN proofs ON proofs.vault = snapshots.vault AND proofs.id = coalesce(snapshots.original, snapshots.id)
        WHERE facts IS NOT NULL AND NOT (paths IN ('["/wal"]', '["/binlog"]') AND facts LIKE '%"DatabaseBackup":"log"%')
        """;

    public static async Task<IReadOnlyList<SnapshotSeries>> RunAsync(
        DbConnection connection,
        CancellationToken cancellationToken
    )
    {
        Dictionary<Key, List<SeriesSnapshot>> groups = [];
        await foreach (var row in connection.QueryUnbufferedAsync<Row>(Sql).WithCancellation(cancellationToken))
        {
            var key = new Key(row.Vault, row.Host, row.Node, row.Paths, row.SharedVolumes, row.Facts);
            if (!groups.TryGetValue(key, out var snapshots))
                groups[key] = snapshots = [];
            var proof = row is { ProofState: { } state, ProofAt: { } at }
                ? new SnapshotProof(state, Stamp.From(at))
                : null;
            snapshots.Add(new(row.Id, Stamp.From(row.Taken), row.Status == "forgotten", proof));
        }

        List<SnapshotSeries> series = [];
        foreach (var (key, snapshots) in groups)
        {
            if (CatalogFacts.Parse(key.Facts) is { } facts)
                series.Add(
                    new(key.Vault, new(key.Host, key.Node, Texts(key.Paths), Texts(key.Attached), facts), snapshots)
                );
        }

        return series;
    }

    private static string[] Texts(string json) =>
        [.. JsonSerializer.Deserialize(json, StoredJson.Default.ImmutableArrayString)];

    private readonly record struct Key(
        string Vault,
        string Host,
        string? Node,
        string Paths,
        string Attached,
        string Facts
    );

    private sealed class Row
    {
        public string Vault { get; set; } = "";
        public string Host { get; set; } = "";
        public string? Node { get; set; }
        public string Paths { get; set; } = "";
        public string SharedVolumes { get; set; } = "";
        public string Facts { get; set; } = "";
        public string Id { get; set; } = "";
        public long Taken { get; set; }
        public string Status { get; set; } = "";
        public string? ProofState { get; set; }
        public long? ProofAt { get; set; }
    }
}
