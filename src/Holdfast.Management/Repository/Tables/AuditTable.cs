using System.Data.Common;
using Dapper;
using Holdfast.Cluster.Fencing;
using Holdfast.Contracts.History;
using Holdfast.Management.Repository.Queries;

namespace Holdfast.Management.Repository.Tables;

/// <summary>What people changed.</summary>
public sealed class AuditTable
{
    private static readonly KeyedList List = new("audit", "at", "key, at, who, origin, node, what, outcome");
    private readonly RepositoryDatabase _database;

    internal AuditTable(RepositoryDatabase database) => _database = database;

    /// <summary>Lists changes.</summary>
    /// <exception cref="HoldfastException"><c>repository.down</c>, <c>request.limit-invalid</c>, <c>request.after-invalid</c>.</exception>
    public Task<Page<AuditRow>> ListAsync(AuditQuery query, CancellationToken cancellationToken) =>
        KeyedList.ReadAsync<Stored, AuditRow>(_database, Select(query), row => new PageKey(row.At, row.Key), row => row.Show(), cancellationToken);

    internal static KeyedSelect Select(AuditQuery query) => List.Build(query, Filter.Indexed("who", query.Who), Filter.Contains("what", query.Text));

    internal static async Task AddAsync(DbTransaction transaction, AuditRow row) => await transaction.Connection!.ExecuteAsync(
        "INSERT INTO audit (at, who, origin, node, what, outcome) VALUES (@at, @Who, @From, @Node, @What, @Outcome)",
        new { at = Stamp.Of(row.At), row.Who, row.From, row.Node, row.What, row.Outcome }, transaction);

    /// <summary>Adds the rows that are missing, in the order of their times.</summary>
    internal static async Task MergeAsync(DbTransaction transaction, IReadOnlyList<AuditRow> rows)
    {
        if (rows.Count == 0) return;
        await Duplicates.ExpectUntilAsync(transaction, rows.Max(row => row.At));
        var duplicates = new Duplicates(long.MaxValue);
        foreach (var row in rows)
        {
            if (!await duplicates.ContainsAsync(transaction, row)) await AddAsync(transaction, row);
        }
    }

    private sealed class Stored
    {
        public long Key { get; set; }

        public long At { get; set; }

        public string Who { get; set; } = "";

        public string Origin { get; set; } = "";

        public string Node { get; set; } = "";

        public string What { get; set; } = "";

        public string? Outcome { get; set; }

        public AuditRow Show() => new(Key, Stamp.From(At), Who, Origin, Node, FenceSecrets.MaskQuoted(What), Outcome);
    }
}
