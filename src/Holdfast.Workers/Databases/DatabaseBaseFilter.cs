using Holdfast.Contracts.Nodes;
using Holdfast.Protection.Databases;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Workers.Databases;

/// <summary>Keeps a base backup that a wrong clock dated in the future from counting as the newest. Pure.</summary>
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

    private static bool Names(string? prefix, DatabaseSnapshot entry) =>
        prefix is not null && entry.Snapshot.Id.StartsWith(prefix, StringComparison.Ordinal);
}
