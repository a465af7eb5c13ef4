using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Nodes;
using Holdfast.Protection.Databases;
using Holdfast.Protection.Databases.Postgres;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Workers.Databases;

/// <summary>Keeps what a wrong clock dated, or a recovery abandoned, from counting as the latest state. Pure.</summary>
internal static class DatabaseBaseFilter
{
    /// <summary>Logs stay, because they are ordered by their position and a restore needs all of them.</summary>
    /// <exception cref="HoldfastException">Code <c>database.no-base</c>.</exception>
    public static IReadOnlyList<DatabaseSnapshot> Apply(
        IReadOnlyList<DatabaseSnapshot> chain,
        DatabaseWanted database,
        SnapshotSelector selector,
        Action<string> warn
    )
    {
        var future = chain.Where(one => one.IsBase && selector.IsInFuture(one.Snapshot)).ToList();
        var named = future.FindAll(one => Names(database.Base, one) || Names(database.UntilSnapshot, one));
        var skipped = future.Except(named).ToList();
        var item = $"database {database.Name}";
        var warnings = selector
            .SkipWarnings(skipped.Select(one => one.Snapshot), item)
            .Concat(named.SelectMany(one => selector.Named(one.Snapshot, item).Warnings));
        foreach (var warning in warnings)
            warn(warning);

        List<DatabaseSnapshot> usable = [.. chain.Where(one => !skipped.Contains(one))];
        return skipped.Count == 0 || usable.Any(one => one.IsBase)
            ? usable
            : throw new HoldfastException(
                ErrorKind.NotFound,
                "database.no-base",
                $"All base backups of '{database.Name}' are dated in the future.",
                "Correct this machine's clock, or name one with --base."
            );
    }

    /// <summary>
    /// A binary log has no timelines, so its latest state is the abandoned one until the next base backup.
    /// </summary>
    /// <exception cref="HoldfastException">Code <c>restore.latest-abandoned</c>.</exception>
    public static void RequireCurrent(IReadOnlyList<DatabaseSnapshot> chain, LocalCluster? cluster)
    {
        if (
            chain.LastOrDefault(one => one.IsBase) is not { } newest
            || newest.Facts.Engine == PostgresEngine.EngineName
        )
            return;
        var keys = SnapshotSelector.ForkKeysOf(newest.Facts.Name, newest.Snapshot.Facts);
        if (
            cluster?.Made(newest.Snapshot) == true
            && cluster.Selector.Forks.Of(keys).FirstOrDefault() is { } fork
            && fork.At > newest.Snapshot.Time
            && cluster.Selector.Forks.Abandons(
                keys,
                chain[^1].Snapshot.Time > fork.At ? fork.At : chain[^1].Snapshot.Time
            )
        )
            throw new HoldfastException(
                ErrorKind.Conflict,
                "restore.latest-abandoned",
                $"A recovery has taken '{newest.Facts.Name}' back to {Phrases.Instant(fork.Point)}, and it has no base "
                    + "backup since. Its latest state in the vault is the abandoned one.",
                $"Take a base backup, or add --target-time {fork.Point.UtcDateTime:O}."
            );
    }

    private static bool Names(string? prefix, DatabaseSnapshot entry) =>
        prefix is not null && entry.Snapshot.Id.StartsWith(prefix, StringComparison.Ordinal);
}
