using Holdfast.Vault.Snapshots;

namespace Holdfast.Workers.Vaults;

/// <summary>Chooses snapshots for commands, jobs and helpers.</summary>
internal static class SnapshotSelection
{
    /// <summary>The filter when no option is given.</summary>
    public static SnapshotFilter Any(TimeProvider time) => new() { LatestUntil = time.GetUtcNow().AddHours(1) }; // So far clocks may be apart.

    /// <summary>The snapshots that are named, or without names those that match the filter.</summary>
    public static IReadOnlyList<Snapshot> Choose(
        IReadOnlyList<Snapshot> all,
        IReadOnlyList<string> names,
        SnapshotFilter filter
    ) =>
        names.Count == 0
            ? [.. all.Where(filter.Matches)]
            :
            [
                .. names
                    .Select(name => SnapshotChoice.Parse(name).Find(all, filter))
                    .DistinctBy(snapshot => snapshot.Id),
            ];
}
