using System.Collections.Concurrent;
using System.Data.Common;
using Dapper;
using Holdfast.Contracts.Helpers.Vaults;
using Holdfast.Management.Repository.Rows;

namespace Holdfast.Management.Repository.Tables;

/// <content>Brings a vault's catalog up to date from a listing.</content>
public sealed partial class SnapshotsTable
{
    private readonly ConcurrentDictionary<string, SemaphoreSlim> _refreshing = new();

    /// <summary>
    /// Saves each page of a listing, and with the last one removes the snapshots that are gone. Those that are recorded
    /// during the listing are kept, because it may have missed them.
    /// </summary>
    /// <param name="list">Lists how the vault differs from these ranges.</param>
    /// <param name="listed">When the listing begins.</param>
    /// <exception cref="HoldfastException">A code <c>repository.*</c>, or the error of the listing.</exception>
    public async Task RefreshAsync(
        string vault,
        Func<IReadOnlyList<CatalogRange>, IAsyncEnumerable<CatalogDelta>> list,
        DateTimeOffset listed,
        CancellationToken token
    )
    {
        // One at a time, because an older listing that ends later would bring back a forgotten snapshot.
        var turn = _refreshing.GetOrAdd(vault, _ => new(1));
        await turn.WaitAsync(token);
        try
        {
            var known = await _database.ReadAsync(connection => ReadKnownAsync(connection, vault, token), token);
            List<CatalogueEntry> pending = [];
            await foreach (var page in list(known.Ranges).WithCancellation(token))
            {
                if (pending.Count > 0)
                    await _database.WriteAsync(transaction => SaveAsync(transaction, pending, gone: null), token);
                pending = known.Confirm(page);
            }

            await _database.WriteAsync(transaction => SaveAsync(transaction, pending, known.Unconfirmed), token);
        }
        finally
        {
            turn.Release();
        }

        async Task<bool> SaveAsync(DbTransaction transaction, List<CatalogueEntry> entries, IEnumerable<string>? gone)
        {
            const string Delete = "DELETE FROM snapshots WHERE vault = @vault AND id = @id";
            await WriteListedAsync(transaction, vault, entries);
            if (gone is not null)
                await transaction.Connection!.ExecuteAsync(Delete, gone.Select(id => new { vault, id }), transaction);
            await VaultsTable.SeeAsync(transaction, vault, listed, gone is null ? null : listed);
            await VaultsTable.RecountAsync(transaction, vault);
            return true;
        }
    }

    /// <summary>Returns a number that changes with the set of a vault's snapshots.</summary>
    public async Task<long> DigestAsync(string vault, CancellationToken token)
    {
        var known = await _database.ReadAsync(connection => ReadKnownAsync(connection, vault, token), token);
        return known.Ranges.Aggregate(0L, (digest, range) => digest ^ range.Digest);
    }

    /// <summary>Returns the ID that a snapshot had before it was tagged or copied; null if it is unknown.</summary>
    /// <param name="id">Hexadecimal digits: its ID, or the start of it.</param>
    public Task<string?> FindLastingIdAsync(string vault, string id, CancellationToken token)
    {
        const string Sql = "SELECT coalesce(original, id) FROM snapshots WHERE vault = @vault AND id LIKE @start";
        var command = new CommandDefinition(Sql, new { vault, start = id + "%" }, cancellationToken: token);
        return _database.ReadAsync(connection => connection.QueryFirstOrDefaultAsync<string?>(command), token);
    }

    private static async Task<KnownSnapshots> ReadKnownAsync(
        DbConnection connection,
        string vault,
        CancellationToken token
    )
    {
        const string Sql =
            "SELECT id, taken, CASE WHEN facts LIKE @complete THEN 1 ELSE 0 END FROM snapshots WHERE vault = @vault";
        var values = new { vault, complete = CatalogFacts.CurrentJsonPrefix + "%" };
        await using var reader = await connection.ExecuteReaderAsync(new(Sql, values, cancellationToken: token));
        List<KnownSnapshots.Row> rows = [];
        while (await reader.ReadAsync(token))
            rows.Add(new(reader.GetString(0), reader.GetInt64(1), reader.GetInt32(2) == 1));
        return new(rows);
    }

    private static async Task WriteListedAsync(DbTransaction transaction, string vault, List<CatalogueEntry> entries)
    {
        // A node of an earlier release repeats every snapshot, and writing them all would block the history.
        var repeated = entries.Exists(entry => entry.Facts?.Revision != CatalogFacts.CurrentRevision)
            ? await QueryAsync("SELECT * FROM snapshots WHERE vault = @vault")
            : [];
        var present = repeated.ToDictionary(row => row.Id);

        // A snapshot whose tags were changed has another ID, and still belongs to its run and its item.
        var ofRuns = entries.Exists(entry => entry.Original is not null)
            ? await QueryAsync(
                """
                SELECT id, original, operation, thing FROM snapshots
                WHERE vault = @vault AND (operation IS NOT NULL OR thing IS NOT NULL)
                """
            )
            : [];
        var forms = ofRuns.ToLookup(row => row.Original ?? row.Id);
        foreach (var entry in entries.Where(entry => present.GetValueOrDefault(entry.Id)?.Says(entry) != true))
        {
            var same = forms[entry.Original ?? entry.Id];
            var before = same.Any(row => row.Id == entry.Id) ? null : same.FirstOrDefault();
            await WriteAsync(transaction, vault, entry, before?.Operation, before?.Thing);
        }

        Task<IEnumerable<Stored>> QueryAsync(string sql) =>
            transaction.Connection!.QueryAsync<Stored>(sql, new { vault }, transaction);
    }
}
