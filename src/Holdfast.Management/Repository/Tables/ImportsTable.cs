using System.Data.Common;
using Dapper;

namespace Holdfast.Management.Repository.Tables;

/// <summary>The last complete import of a node's SQLite history.</summary>
/// <param name="Version">The file's version; empty if the node had no file.</param>
/// <param name="Epoch">The last epoch of the management role in which the file was written; null if unknown.</param>
internal sealed record ImportRow(string Node, string Path, string Version, string? Epoch, DateTimeOffset At);

/// <summary>What was merged into this database from other places than the journals.</summary>
internal static class ImportsTable
{
    /// <summary>Not a numbered migration, so that the first release still opens the database.</summary>
    public const string Definition = """
        CREATE TABLE imports (
            node {text} PRIMARY KEY,
            path {text} NOT NULL,
            version {text} NOT NULL,
            epoch {text},
            at {int} NOT NULL
        ){strict};
        ALTER TABLE fence ADD COLUMN merged_until {int} NOT NULL DEFAULT 0;
        ALTER TABLE operations ADD COLUMN provisional {int} NOT NULL DEFAULT 0;
        """;

    public const string Upsert = """
        INSERT INTO imports (node, path, version, epoch, at) VALUES (@node, @path, @version, @epoch, @at)
        ON CONFLICT (node) DO UPDATE SET
            path = excluded.path, version = excluded.version, epoch = excluded.epoch, at = excluded.at
        """;

    public static async Task<Dictionary<string, ImportRow>> ListAsync(DbConnection connection) =>
        (
            await connection.QueryAsync<(string Node, string Path, string Version, string? Epoch, long At)>(
                "SELECT node, path, version, epoch, at FROM imports"
            )
        ).ToDictionary(
            row => row.Node,
            row => new ImportRow(row.Node, row.Path, row.Version, row.Epoch, Stamp.From(row.At))
        );

    public static Task<int> PutAsync(DbTransaction transaction, ImportRow row) =>
        transaction.Connection!.ExecuteAsync(
            Upsert,
            new
            {
                node = row.Node,
                path = row.Path,
                version = row.Version,
                epoch = row.Epoch,
                at = Stamp.Of(row.At),
            },
            transaction
        );
}
