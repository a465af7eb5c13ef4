using Holdfast.Contracts.Fleet;
using Holdfast.Fleet.Machines;
using Holdfast.Fleet.Offsite;
using Holdfast.Fleet.Protocol;
using Holdfast.Vault.Checking;
using Holdfast.Vault.Healing;
using Holdfast.Vault.Pruning;

namespace Holdfast.Fleet.Maintenance;

/// <summary>Checks a machine's vault beside its backups, and keeps the findings out of the machine's reach.</summary>
internal sealed class VaultCheck(FleetServices fleet, Machine machine)
{
    private const int MaxLosses = 100;
    private const int MaxLossesOfSnapshot = 20;

    // Less than a day, so that each daily check tries the off-site vaults again.
    private static readonly TimeSpan RepairRetry = TimeSpan.FromHours(20);

    private DateTimeOffset Now => fleet.Options.Time.GetUtcNow();

    /// <summary>A check that reads only the packs that the last one could not verify.</summary>
    public static CheckOptions Suspects(Machine machine) =>
        new() { AlsoRead = [.. VaultDamage.IdsOf(machine.Record.Maintenance.Findings?.Packs ?? [])] };

    /// <returns>Null if the vault is sound.</returns>
    public static string? ErrorOf(CheckReport report) =>
        report.Errors() is [var first, ..] errors
            ? UntrustedText.Line($"{first.File}: {first.Message.TrimEnd('.')}.", 1000)
                + (errors.Count > 1 ? $" The check found {errors.Count} errors in all." : "")
            : null;

    /// <summary>The snapshots whose own files cannot be read, whatever a record of the machine claims.</summary>
    public static HashSet<string> UnreadableSnapshots(CheckReport report) =>
        [.. report.DamagedSnapshots, .. report.Damage.ReplacedSnapshots];

    public async Task<bool> RunAsync(CancellationToken stop)
    {
        using var use = machine.Vault.Enter();
        await using var vault = await new KeySpares(fleet, machine).OpenAsync(stop);
        fleet.Vaults.ReconcileArrivals(machine);
        var (state, started, change) = (machine.Record.Maintenance, Now, OffsiteCopy.LastChange(machine.Record));
        var since = state.ReadUntil ?? state.Check?.Time;
        var options = new CheckScope(fleet, machine).OptionsFor(vault, state.IsCheckRequested, since, started);

        // One pack at random besides, so that even a frequent check of a small vault tests the disk.
        var sample = options.Read is null ? [] : (await Pruner.ListPacksAsync(vault, stop)).Keys.Shuffle().Take(1);
        options = options with { AlsoRead = [.. Suspects(machine).AlsoRead, .. sample] };
        var report = await new Checker(vault, fleet.Options.Time).CheckAsync(options, stop);
        Record(report, change, isRepairWanted: state.IsCheckRequested || !(Now - state.Repair?.Time < RepairRetry));
        machine.UpdateMaintenance(record => record with { ReadUntil = started });

        // restic reports a backup as incomplete if it had to store lost data again.
        if (state.Findings is { AwaitsBackup: true } findings && findings.Change != change)
            MakeDue((_, progress) => progress.LastRun?.State == FleetRunState.Incomplete);
        return true;
    }

    /// <summary>Marks the snapshots that cannot be restored, and schedules a repair of new damage.</summary>
    /// <param name="change">The machine's last change before the check.</param>
    /// <param name="isRepairWanted">Whether to repair known damage too.</param>
    public void Record(CheckReport report, DateTimeOffset? change, bool isRepairWanted)
    {
        var unreadable = UnreadableSnapshots(report);
        HashSet<string> damaged = [.. unreadable, .. report.Losses.Select(loss => loss.Snapshot)];
        lock (machine.Sync)
        {
            var (before, state) = (fleet.Vaults.ReconcileArrivals(machine), machine.Record.Maintenance);
            var arrivals = before.ConvertAll(arrival => arrival with { IsDamaged = damaged.Contains(arrival.Id) });
            var newest = arrivals
                .Where(arrival => arrival.State == FleetRunState.Completed)
                .GroupBy(arrival => arrival.Run?.Job, (_, ofJob) => ofJob.Last());
            var gone = unreadable.Concat((state.Lost ?? []).Select(arrival => arrival.Id)).ToList();
            var error = ErrorOf(report) ?? (gone is [var id, ..] ? $"Snapshot {id[..8]} is missing or damaged." : null);
            string[] packs = [.. report.DamagedPacks, .. report.RefusedPacks.Select(pack => pack.ToString())];
            var isIndexWrong = packs.Length > 0 || !report.Damage.IndexFiles.IsEmpty;
            var isNew = state.Check?.Error is null || arrivals.Except(before).Any(arrival => arrival.IsDamaged);
            var losses = gone.Select(one => new SnapshotLoss(one, ["/"], IsTruncated: false)).Concat(report.Losses);
            var findings = new CheckFindings(
                IsNewestIntact: !isIndexWrong && !newest.Any(arrival => arrival.IsDamaged),
                change,
                packs,
                [.. LinesOf(losses)],
                AwaitsBackup: state.Findings is { AwaitsBackup: true } last && last.Change == change
            );
            state = state with
            {
                Check = new(Now, error),
                Findings = error is null ? null : findings,
                NeedsRepair = state.NeedsRepair || (error is not null && (isRepairWanted || isIndexWrong || isNew)),
            };
            machine.Update(record => VaultOpener.WithLastBackups(record with { Maintenance = state }, arrivals));
            if (!arrivals.SequenceEqual(before))
                machine.WriteArrivals(arrivals);
        }

        if (report.IsSound)
            machine.Vault.EmptyQuarantine();
    }

    /// <summary>Starts backups at the next poll within their window.</summary>
    public void MakeDue(Func<string, JobProgress, bool> filter) =>
        machine.Update(record =>
            record with
            {
                Jobs = record.Jobs.SetItems(
                    from job in record.Jobs
                    where filter(job.Key, job.Value)
                    select KeyValuePair.Create(job.Key, job.Value with { Handled = null })
                ),
            }
        );

    private static IEnumerable<string> LinesOf(IEnumerable<SnapshotLoss> losses)
    {
        var lines =
            from loss in losses
            let isCut = loss.IsTruncated || loss.Files.Count > MaxLossesOfSnapshot
            from line in new SnapshotLoss(loss.Snapshot, [.. loss.Files.Take(MaxLossesOfSnapshot)], isCut).Lines()
            select UntrustedText.Line(line, FleetLimits.ReasonLength);
        return lines.Take(MaxLosses + 1).Select((line, index) => index < MaxLosses ? line : "and more files");
    }
}
