using Holdfast.Contracts.Fleet;
using Holdfast.Fleet.Jobs;
using Holdfast.Fleet.Machines;
using Holdfast.Protection.Restores;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Fleet.Browsing;

/// <summary>Finds <c>latest</c> among a machine's backups, by what the server itself has recorded of them.</summary>
internal static class LatestArrival
{
    /// <exception cref="HoldfastException">Codes <c>snapshot.*</c> and <c>restore.latest-*</c>.</exception>
    public static async Task<string> FindAsync(
        VaultOpener vaults,
        Machine machine,
        SnapshotUse use,
        Action<string> warn,
        CancellationToken token
    )
    {
        using var entry = machine.Vault.Enter();
        await using var vault = await vaults.OpenAsync(machine, token);
        var stored = (await SnapshotFiles.ListAsync(vault, (_, _) => { }, token)).ToDictionary(one => one.Id);
        if (use.Directory.Length > 0)
            await vault.LoadIndexAsync((_, _) => { }, token);

        var reported = vaults.ReconcileArrivals(machine).Where(one => one.State is not null).ToList();
        var backups = reported.Where(IsCandidate).Select(one => Describe(stored[one.Id], one, machine)).ToList();
        var latest = await SnapshotFinder.FindLatestAsync(vault, backups, SnapshotFilter.All, use, warn, token);
        if (reported.FindLast(one => one.Run?.Job == latest.Hostname) is { } newest && !IsCandidate(newest))
            warn($"The newer snapshot {newest.Id[..8]} is skipped because it is damaged, or its run failed.");
        return latest.Id;

        bool IsCandidate(Arrival arrival) =>
            arrival is { State: FleetRunState.Completed or FleetRunState.Incomplete, IsDamaged: false }
            && stored.ContainsKey(arrival.Id);
    }

    /// <summary>Replaces the time, the tags and the marks, which the machine could forge.</summary>
    private static Snapshot Describe(Snapshot snapshot, Arrival arrival, Machine machine)
    {
        var isIncomplete = arrival.State == FleetRunState.Incomplete;
        var hasNoData = isIncomplete && (arrival.Run?.Kind == "command" || arrival.Figures?.Files == 0);
        return snapshot with
        {
            Time = arrival.Time,
            Hostname = arrival.Run?.Job ?? "",
            Tags = [],
            Facts = new()
            {
                IsIncomplete = isIncomplete,
                MissedSources = hasNoData
                    ? [.. snapshot.Paths.Select(path => path.StartsWith('/') ? path : "/")]
                    : snapshot.Facts.MissedSources,
                Coverage = snapshot.Facts.Coverage,
                Suspicion = SuspectArrivals.IsSuspect(machine.Record, arrival) ? arrival.Suspicion : null,
            },
        };
    }
}
