using System.Data.Common;
using Dapper;
using Holdfast.Contracts.History;

namespace Holdfast.Management.Repository.Tables;

/// <summary>The screenshots of boot verifications, one per job run.</summary>
public sealed class ScreenshotsTable
{
    /// <summary>
    /// Not a numbered migration: older releases refuse a newer schema version, which would prevent a downgrade, but
    /// they ignore an extra table. The image is in Base64, so that both databases share the SQL.
    /// </summary>
    internal const string Definition = """
        CREATE TABLE screenshots (
            key {key},
            operation {text} NOT NULL UNIQUE,
            vault {text} NOT NULL,
            snapshot {text} NOT NULL,
            at {int} NOT NULL,
            png {text} NOT NULL
        ){strict};
        CREATE INDEX screenshots_by_snapshot ON screenshots (vault, snapshot, at);
        CREATE INDEX screenshots_by_age ON screenshots (at);
        """;

    private readonly RepositoryDatabase _database;

    internal ScreenshotsTable(RepositoryDatabase database) => _database = database;

    /// <summary>Returns the PNG image of a run (<see cref="OperationRow.Id"/>); null if it has none.</summary>
    /// <exception cref="HoldfastException"><c>repository.down</c>.</exception>
    public Task<byte[]?> FindAsync(string operation, CancellationToken cancellationToken) =>
        _database.ReadAsync(
            async connection =>
            {
                var query = new CommandDefinition(
                    "SELECT png FROM screenshots WHERE operation = @operation",
                    new { operation },
                    cancellationToken: cancellationToken
                );
                var png = await connection.QuerySingleOrDefaultAsync<string>(query);
                return png is null ? null : Convert.FromBase64String(png);
            },
            cancellationToken
        );

    internal static Task AddAsync(DbTransaction transaction, OperationRow run, string snapshot, byte[] png) =>
        transaction.Connection!.ExecuteAsync(
            """
            INSERT INTO screenshots (operation, vault, snapshot, at, png) VALUES (@Id, @Vault, @snapshot, @at, @png)
            ON CONFLICT (operation) DO NOTHING
            """,
            new
            {
                run.Id,
                run.Vault,
                snapshot,
                at = Stamp.Of(run.Ended),
                png = Convert.ToBase64String(png),
            },
            transaction
        );
}
