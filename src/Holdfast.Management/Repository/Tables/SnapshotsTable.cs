using System.Collections.Immutable;
using System.Data.Common;
using System.Text.Json;
using Dapper;
using Holdfast.Contracts.History;
using Holdfast.Contracts.Vaults;
using Holdfast.Management.Repository.Queries;
using Holdfast.Management.Repository.Rows;

namespace Holdfast.Management.Repository.Tables;

/// <summary>The catalogue of snapshots: filled from results of backups, and made anew from what a vault lists.</summary>
public sealed partial class SnapshotsTable
{
    /// <summary>Not a numbered migration, so that earlier releases still open the database. They leave the column alone.</summary>
    internal const string FactsColumn = "ALTER TABLE snapshots ADD COLUMN facts {text};";

    private const int NameDigits = 8;
    private const int IdDigits = 64;

    private static readonly KeyedList List = new(
        "snapshots", "taken", """
        key, vault, id, status, name, type, delta_bytes, used_bytes, shared_volumes, taken, host, node, paths, tags, operation, thing, facts,
        (SELECT state FROM proofs WHERE proofs.vault = seen.vault AND proofs.id = coalesce(seen.original, seen.id)) AS proof_state,
        (SELECT at FROM proofs WHERE proofs.vault = seen.vault AND proofs.id = coalesce(seen.original, seen.id)) AS proof_at,
        (SELECT max(operation) FROM proofs JOIN screenshots ON screenshots.vault = proofs.vault AND screenshots.snapshot = proofs.id AND screenshots.at = proofs.at
            WHERE proofs.vault = seen.vault AND proofs.id = coalesce(seen.original, seen.id)) AS boot_run
        """);

    private readonly RepositoryDatabase _database;

    internal SnapshotsTable(RepositoryDatabase database) => _database = database;

    /// <summary>Lists snapshots.</summary>
    /// <exception cref="HoldfastException"><c>repository.down</c>, <c>request.limit-invalid</c>, <c>request.after-invalid</c>.</exception>
    public Task<Page<SnapshotRow>> ListAsync(SnapshotsQuery query, CancellationToken cancellationToken) =>
        KeyedList.ReadAsync<Stored, SnapshotRow>(_database, Select(query), row => new PageKey(row.Taken, row.Key), row => row.Show(), cancellationToken);

    /// <summary>Reads every snapshot whose facts are known, except WAL, grouped by what it holds.</summary>
    /// <exception cref="HoldfastException"><c>repository.down</c>.</exception>
    public Task<IReadOnlyList<SnapshotSeries>> ListSeriesAsync(CancellationToken cancellationToken) =>
        _database.ReadAsync(connection => SnapshotSeriesQuery.RunAsync(connection, cancellationToken), cancellationToken);

    /// <inheritdoc cref="LogTimesQuery.RunAsync"/>
    public Task<ILookup<string, DateTimeOffset>> ListLogTimesAsync(string database, CancellationToken token) =>
        _database.ReadAsync(connection => LogTimesQuery.RunAsync(connection, database, token), token);

    /// <summary>Lists what can be restored. A filter that is null matches everything.</summary>
    /// <exception cref="HoldfastException"><c>repository.down</c>.</exception>
    public async Task<RestoreSourceList> ListSourcesAsync(string? vault, string? item, string? text, CancellationToken cancellationToken)
    {
        Filter[] filters = [Filter.Indexed("vault", vault), Filter.Indexed("thing", item), RestoreSourceQuery.Matching(text)];
        var groups = await _database.ReadAsync(connection => RestoreSourceQuery.RunAsync(connection, filters, RestoreSourceList.Limit + 1, cancellationToken), cancellationToken);
        List<RestoreSource> sources = [];
        foreach (var group in groups.Take(RestoreSourceList.Limit))
        {
            if (await FindAsync(group.Vault, group.Latest, cancellationToken) is { } latest) sources.Add(new(latest, group.Total, Stamp.From(group.Oldest)));
        }

        return new(sources, groups.Count > RestoreSourceList.Limit);
    }

    /// <summary>Finds a snapshot; null when the catalogue has none such.</summary>
    /// <exception cref="HoldfastException"><c>repository.down</c>.</exception>
    public Task<SnapshotRow?> FindAsync(string vault, string id, CancellationToken cancellationToken) => _database.ReadAsync(async connection =>
        (await connection.QuerySingleOrDefaultAsync<Stored>(new CommandDefinition(
            $"SELECT {List.Columns} FROM snapshots AS seen WHERE vault = @vault AND id = @id", new { vault, id }, cancellationToken: cancellationToken)))?.Show(), cancellationToken);

    internal static KeyedSelect Select(SnapshotsQuery query) => List.Build(
        query,
        // These three count as indexed, so that the database skips other rows and a rare match is on the first page.
        query is { Id.Length: IdDigits, Vault: not null }
            ? new Filter("id", query.Id.ToLowerInvariant(), "vault = @vault AND id = @id", IsIndexed: true)
        : query.Id is { } id ? Filter.Beginning("id", id) with { IsIndexed = true } : default,
        RestoreSourceQuery.SameSourceAs(query.Source),
        RestoreSourceQuery.Matching(query.Text) with { IsIndexed = true },
        Filter.Indexed("thing", query.Thing), Filter.Indexed("host", query.Host), Filter.Indexed("node", query.Node), Filter.Indexed("vault", query.Vault));

    /// <summary>Writes a snapshot of a vault that was seen; what is null leaves what is known.</summary>
    internal static async Task PutAsync(DbTransaction transaction, string vault, CatalogueEntry entry, string? operation, string? thing)
    {
        var before = await transaction.Connection!.QuerySingleOrDefaultAsync<Stored>(
            "SELECT * FROM snapshots WHERE vault = @vault AND id = @Id", new { vault, entry.Id }, transaction);
        // A listing knows the snapshot better than a job's result does, and no later one would correct the row.
        if (before?.Facts is not null && entry.Facts is null) entry = before.KeepListed(entry);
        await WriteAsync(transaction, vault, entry, operation, thing);
        await VaultsTable.CountAsync(transaction, vault, before is null ? 1 : 0, entry.DeltaBytes - (before?.DeltaBytes ?? 0));
    }

    private static async Task WriteAsync(DbTransaction transaction, string vault, CatalogueEntry entry, string? operation, string? thing) => await transaction.Connection!.ExecuteAsync(
        """
        INSERT INTO snapshots (vault, id, original, status, name, type, delta_bytes, used_bytes, shared_volumes, taken, host, node, paths, tags, operation, thing, facts)
        VALUES (@vault, @Id, @Original, @Status, @name, @Type, @DeltaBytes, @UsedBytes, coalesce(@shared, '[]'), @taken, @Host, @Node, @paths, @tags, @operation, @thing, @facts)
        ON CONFLICT (vault, id) DO UPDATE SET original = coalesce(excluded.original, snapshots.original), status = excluded.status, name = excluded.name, type = coalesce(excluded.type, snapshots.type),
            delta_bytes = coalesce(excluded.delta_bytes, snapshots.delta_bytes), used_bytes = coalesce(excluded.used_bytes, snapshots.used_bytes), shared_volumes = coalesce(@shared, snapshots.shared_volumes), taken = excluded.taken, host = excluded.host,
            node = CASE WHEN @operation IS NULL THEN coalesce(snapshots.node, excluded.node) ELSE coalesce(excluded.node, snapshots.node) END,
            paths = excluded.paths, tags = excluded.tags, operation = coalesce(excluded.operation, snapshots.operation), thing = coalesce(excluded.thing, snapshots.thing), facts = coalesce(excluded.facts, snapshots.facts)
        """,
        new
        {
            vault, entry.Id, entry.Original, entry.Status, name = NameOf(entry), entry.Type, entry.DeltaBytes, entry.UsedBytes,
            shared = entry.SharedVolumes is { } attached ? Texts(attached) : null, taken = Stamp.Of(entry.Taken), entry.Host, entry.Node, paths = Texts(entry.Paths), tags = Texts(entry.Tags), operation, thing, facts = entry.Facts?.ToJson(),
        },
        transaction);

    /// <summary>Writes what became of a proof, unless a later one is known.</summary>
    internal static async Task ProveAsync(DbTransaction transaction, string vault, string id, SnapshotProof proof) => await transaction.Connection!.ExecuteAsync(
        """
        INSERT INTO proofs (vault, id, state, at) VALUES (@vault, @id, @State, @at)
        ON CONFLICT (vault, id) DO UPDATE SET state = excluded.state, at = excluded.at WHERE proofs.at <= excluded.at
        """,
        new { vault, id, proof.State, at = Stamp.Of(proof.At) }, transaction);

    private static string NameOf(CatalogueEntry entry) => entry.Name ?? entry.Id[..Math.Min(entry.Id.Length, NameDigits)];

    private static string Texts(ImmutableArray<string> texts) => JsonSerializer.Serialize(texts, StoredJson.Default.ImmutableArrayString);

    private sealed class Stored
    {
        public long Key { get; set; }

        public string Vault { get; set; } = "";

        public string Id { get; set; } = "";

        public string? Original { get; set; }

        public string Status { get; set; } = "";

        public string Name { get; set; } = "";

        public string? Type { get; set; }

        public long? DeltaBytes { get; set; }

        public long? UsedBytes { get; set; }

        public string SharedVolumes { get; set; } = "";

        public string? ProofState { get; set; }

        public long? ProofAt { get; set; }

        public string? BootRun { get; set; }

        public long Taken { get; set; }

        public string Host { get; set; } = "";

        public string? Node { get; set; }

        public string Paths { get; set; } = "";

        public string Tags { get; set; } = "";

        public string? Operation { get; set; }

        public string? Thing { get; set; }

        public string? Facts { get; set; }

        public SnapshotRow Show() => Show(CatalogFacts.Parse(Facts));

        private SnapshotRow Show(CatalogFacts? facts) => new()
        {
            Consistency = facts?.Consistency ?? SnapshotRow.UnknownConsistency, SafetyCopy = facts?.SafetyCopy == true,
            Suspect = facts?.Suspicion is not null,
            LacksData = Status == "partial" || facts is { Incomplete: true } or { Repaired: true }, Machine = facts?.Machine == true, DatabaseBackup = facts?.DatabaseBackup, Volumes = facts?.Volumes,
            Id = Id, Vault = Vault, Status = Status, Name = Name, Type = Type, DeltaBytes = DeltaBytes, UsedBytes = UsedBytes, SharedVolumes = Read(SharedVolumes),
            Proof = ProofState is { } state && ProofAt is { } at ? new SnapshotProof(state, Stamp.From(at), BootRun) : null, Taken = Stamp.From(Taken), Host = Host, Node = Node, Paths = Read(Paths), Tags = Read(Tags), Operation = Operation, Thing = Thing,
        };

        public CatalogueEntry KeepListed(CatalogueEntry result) => result with
        {
            Status = Status, Name = Name, Taken = Stamp.From(Taken), Host = Host, Paths = Read(Paths),
            Tags = Read(Tags), SharedVolumes = null, Type = Type ?? result.Type,
            DeltaBytes = DeltaBytes ?? result.DeltaBytes, UsedBytes = UsedBytes ?? result.UsedBytes,
        };

        // Whether writing the entry would leave it as it is.
        public bool Says(CatalogueEntry entry) =>
            (Status, Name, Taken, Host, Paths, Tags) == (entry.Status, NameOf(entry), Stamp.Of(entry.Taken), entry.Host, Texts(entry.Paths), Texts(entry.Tags))
            && (entry.Facts is null || entry.Facts.ToJson() == Facts) && (entry.Original ?? Original) == Original && (Node is not null || entry.Node is null) && (entry.SharedVolumes is not { } attached || Texts(attached) == SharedVolumes) && (entry.Type ?? Type, entry.DeltaBytes ?? DeltaBytes, entry.UsedBytes ?? UsedBytes) == (Type, DeltaBytes, UsedBytes);

        private static ImmutableArray<string> Read(string texts) => JsonSerializer.Deserialize(texts, StoredJson.Default.ImmutableArrayString);
    }
}
