using System.Data.Common;
using Dapper;

namespace Holdfast.Management.Repository.Tables;

/// <summary>Reads when a database's log was saved, which <see cref="SnapshotSeriesQuery"/> leaves out.</summary>
internal static class LogTimesQuery
{
    private const string Sql = """
        SELECT vault, taken FROM snapshots
        WHERE host = @host AND status <> 'forgotten' AND facts LIKE '%"DatabaseBackup":"log"%'
        """;

    /// <returns>The times of its log snapshots, by the vault's location.</returns>
    public static async Task<ILookup<string, DateTimeOffset>> RunAsync(
        DbConnection connection,
        string host,
        CancellationToken token
    ) =>
        (await connection.QueryAsync<Row>(new CommandDefinition(Sql, new { host }, cancellationToken: token))).ToLookup(
            row => row.Vault,
            row => Stamp.From(row.Taken)
        );

    private sealed class Row
    {
        public string Vault { get; set; } = "";
        public long Taken { get; set; }
    }
}
