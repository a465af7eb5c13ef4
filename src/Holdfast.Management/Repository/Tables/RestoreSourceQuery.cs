using System.Data.Common;
using System.Text.Json;
using Dapper;

namespace Holdfast.Management.Repository.Tables;

/// <summary>Groups the catalog by vault, host and paths, in the database.</summary>
internal static class RestoreSourceQuery
{
    // WAL is restored through its base backup, and a manifest by a disaster recovery. The result of a database job
    // has no paths until the vault is listed.
    private const string Restorable = """
        status <> 'forgotten' AND paths <> '[]' AND paths NOT LIKE '["/holdfast-cluster/%/manifest.json"]'
        AND NOT (paths IN ('["/wal"]', '["/binlog"]') AND lower(coalesce(facts, '')) LIKE '%"databasebackup":"log"%')
        """;

    /// <summary>Matches a part of the host, the protected item or a path.</summary>
    public static Filter Matching(string? text)
    {
        // Paths are stored as JSON, which escapes characters such as ä and &.
        var escaped = text is null ? null : JsonEncodedText.Encode(text).Value;
        return Filter.Contains("paths", escaped) with
        {
            Sql = "lower(host || ' ' || coalesce(thing, '') || ' ' || paths) LIKE @pathsPart ESCAPE '!'",
        };
    }

    /// <summary>Matches the snapshots of the same source as the given one. The query must also filter by vault.</summary>
    public static Filter SameSourceAs(string? id) =>
        new(
            "source",
            id,
            """
            vault = @vault AND status <> 'forgotten'
            AND host = (SELECT host FROM snapshots WHERE vault = @vault AND id = @source)
            AND paths = (SELECT paths FROM snapshots WHERE vault = @vault AND id = @source)
            """,
            IsIndexed: true
        );

    public static async Task<List<Group>> RunAsync(
        DbConnection connection,
        Filter[] filters,
        int limit,
        CancellationToken cancellationToken
    )
    {
        var values = new DynamicParameters(new { limit });
        var given = filters.Where(filter => filter.Value is not null).ToList();
        foreach (var filter in given)
            values.Add(filter.Name, filter.Value);
        var sql = $"""
            SELECT vault, total, oldest, (
                SELECT id FROM snapshots
                WHERE taken = source.newest AND status <> 'forgotten'
                    AND vault = source.vault AND host = source.host AND paths = source.paths
                ORDER BY key DESC LIMIT 1) AS latest
            FROM (
                SELECT vault, host, paths, count(*) AS total, min(taken) AS oldest, max(taken) AS newest
                FROM snapshots WHERE {Restorable}{string.Concat(given.Select(filter => $" AND {filter.Sql}"))}
                GROUP BY paths, host, vault ORDER BY newest DESC LIMIT @limit) AS source
            ORDER BY newest DESC, host, paths, vault
            """;
        return
        [
            .. await connection.QueryAsync<Group>(
                new CommandDefinition(sql, values, cancellationToken: cancellationToken)
            ),
        ];
    }

    internal sealed class Group
    {
        public string Vault { get; set; } = "";
        public string Latest { get; set; } = "";
        public long Total { get; set; }
        public long Oldest { get; set; }
    }
}
