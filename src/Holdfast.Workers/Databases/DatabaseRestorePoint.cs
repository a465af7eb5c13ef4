using System.Collections.Concurrent;
using Holdfast.Contracts.Nodes;
using Holdfast.Protection.Databases;
using Holdfast.Protection.Databases.Postgres;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;
using Holdfast.Workers.Vaults;

namespace Holdfast.Workers.Databases;

/// <summary>Chooses the backups and the recovery target of a database, for the CLI and for restore jobs.</summary>
internal static class DatabaseRestorePoint
{
    /// <summary>The database's chain. An unreadable snapshot is a warning, because it may have the newest log.</summary>
    /// <param name="cluster">Set to refuse a latest state that a recovery has abandoned.</param>
    public static async Task<(IReadOnlyList<DatabaseSnapshot> Chain, IReadOnlyList<string> Unreadable)> ChainAsync(
        VaultRepository vault,
        DatabaseWanted database,
        Action<string> warn,
        CancellationToken cancellationToken,
        LocalCluster? cluster = null
    )
    {
        ConcurrentQueue<string> unreadable = [];
        var all = await SnapshotFiles.ListAsync(
            vault,
            (file, error) => unreadable.Enqueue(DatabaseTexts.Unreadable(file, error)),
            cancellationToken
        );
        foreach (var warning in unreadable)
            warn(warning);
        var chain = DatabaseCatalog.ChainOf(DatabaseCatalog.Of(all), database.Name, database.Id);
        // A WAL backup may have finished since the index was read, and its files would look like a gap.
        if (!vault.Index.TryFind(BlobKind.Tree, chain[^1].Snapshot.Tree, out _))
            await OpenedVault.LoadIndexAsync(vault, warn, cancellationToken);
        chain = await new MergedLogs(vault, warn).UntilAsync(chain, database.UntilSnapshot, cancellationToken);
        if (database is { Time: null, Lsn: null, Transaction: null, Gtid: null, Base: null, UntilSnapshot: null })
            DatabaseBaseFilter.RequireCurrent(chain, cluster);
        return (DatabaseBaseFilter.Apply(chain, database, new(TimeProvider.System.GetUtcNow()), warn), [.. unreadable]);
    }

    /// <exception cref="UsageException">More than one target is set.</exception>
    public static RecoveryTarget TargetOf(DatabaseWanted database)
    {
        RecoveryTarget?[] targets =
        [
            database.Time is { } time ? new RecoveryTarget.Moment(time) : null,
            database.Lsn is { } lsn ? new RecoveryTarget.Place(lsn) : null,
            database.Transaction is { } id ? new RecoveryTarget.Transaction(id) : null,
            database.Gtid is { } gtid ? new RecoveryTarget.GlobalTransaction(gtid) : null,
            database.Immediate ? RecoveryTarget.Immediate : null,
        ];
        return targets.OfType<RecoveryTarget>().DefaultIfEmpty(RecoveryTarget.Latest).ToList() is [var only]
            ? only with
            {
                Timeline = database.Timeline,
                InServiceAt = database.FollowsTime ? database.Time : null,
                Replay =
                    database.ChangesReplay() || database.AcceptStatements
                        ? new(database.SkipGtids ?? [], database.SkipTables ?? [], database.ServerOptions ?? [])
                        {
                            AcceptsStatements = database.AcceptStatements,
                        }
                        : ReplayOptions.None,
            }
            : throw new UsageException(
                "target-twice",
                "More than one recovery target is set.",
                "Use only one of --target-time, --target-lsn, --target-xid, --target-gtid and --immediate."
            );
    }
}
