using System.Collections.Immutable;
using Holdfast.Contracts.Fleet;
using Holdfast.Contracts.Jobs;
using Holdfast.Fleet.Machines;
using Holdfast.Vault.Copying;
using Holdfast.Vault.Healing;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Fleet.Offsite;

/// <summary>Copies a machine's backups to one off-site vault.</summary>
internal sealed class OffsiteCopy(FleetServices fleet, Machine machine, JobVault target)
{
    private HoldfastException? _failure;

    /// <summary>The time of the last event that gave the machine something to copy.</summary>
    public static DateTimeOffset? LastChange(MachineRecord record) =>
        record
            .Jobs.Values.Select(job => job.LastRun is { Snapshot: not null } run ? run.Ended : null)
            .Append(record.LastArrival)
            .Max();

    public async Task<bool> RunAsync(CancellationToken stop)
    {
        if (machine.Vault.IsExclusive)
            return false;
        var (change, revision) = (LastChange(machine.Record), fleet.Jobs.Revision);
        if (Wanted(stamps: []).Count > 0 && !await TryCopyInWindowAsync(stop))
            return false;
        if (_failure is not null)
            throw _failure;
        machine.UpdateCopy(target, record => record with { Change = change, Revision = revision });
        return true;
    }

    // A new copy takes the first free one of its possible names, so the files before it are damaged copies.
    private static Task RecordReplacementsAsync(VaultRepository vault, List<CopyOutcome> done, CancellationToken stop)
    {
        var damaged =
            from outcome in done
            where !outcome.WasThere
            let names = CopiedSnapshot.FilesOf(vault, outcome.Source).Select(copy => copy.File.Name)
            from name in names.TakeWhile(name => name != outcome.Copy.Id)
            select name;
        return DamageRecords.AddAsync(vault, new() { ReplacedSnapshots = [.. damaged] }, stop);
    }

    private Dictionary<string, Arrival> Wanted(IEnumerable<Arrival> stamps) =>
        OffsitePlan
            .Of(fleet, machine, target)
            .Wanted(fleet.Vaults.ReconcileArrivals(machine), stamps)
            .ToDictionary(arrival => arrival.Id);

    /// <returns>False if the window closed first. The next copy reuses what this one has uploaded.</returns>
    private async Task<bool> TryCopyInWindowAsync(CancellationToken stop)
    {
        var (time, calendars) = (fleet.Options.Time, fleet.Jobs.Calendars);
        var now = time.GetUtcNow();
        var rules = fleet.Jobs.RulesAt(machine, target);
        var closes =
            machine.CopyAt(target).IsCopyRequested || rules.Exists(one => one?.Hours is null)
                ? null
                : rules.Max(one => one!.Hours!.IsOpen(now, calendars) ? one.Hours.NextChange(now, calendars) : null);
        using var window = new CancellationTokenSource((closes - now) ?? Timeout.InfiniteTimeSpan, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(window.Token, stop);
        try
        {
            await CopyAsync(rules.Min(one => one?.BytesPerSecond), either.Token);
            return true;
        }
        catch (OperationCanceledException) when (window.IsCancellationRequested && !stop.IsCancellationRequested)
        {
            return false;
        }
    }

    private async Task CopyAsync(long? bytesPerSecond, CancellationToken stop)
    {
        await using var source = await fleet.Vaults.OpenAsync(machine, stop);
        await using var offsite = OffsiteVault.Of(fleet, target, machine.Name, bytesPerSecond: bytesPerSecond);
        var vault = await offsite.OpenAsync(new() { ChunkerPolynomial = source.Config.ChunkerPolynomial }, stop);
        await using var held = await VaultLock.ShareAsync(vault, TimeProvider.System, stop);
        await vault.LoadIndexAsync(stop);
        vault.ConfirmPacks(warn: null, fleet.Options.Time);
        var hasRules = fleet.Jobs.HasRulesAt(machine, target);
        var stamps = hasRules ? await CopyStamp.ListAsync(vault, machine.Record.Id, stop) : [];

        // Only now, so that waiting for the off-site vault delays no prune or repair.
        using var use = machine.Vault.Enter();
        var arrivals = Wanted(stamps);
        await source.LoadIndexAsync((_, _) => { }, stop);
        List<Snapshot> snapshots = [];
        foreach (var arrival in arrivals.Values)
        {
            try
            {
                var snapshot = await SnapshotFiles.LoadAsync(source, arrival.Id, stop);
                snapshots.Add(CopyStamp.Apply(snapshot, arrival, machine.Record.Id));
            }
            catch (HoldfastException error)
            {
                Skip(arrival, error);
            }
        }

        var copier = new Copier(source, vault) { OnDamaged = (snapshot, error) => Skip(arrivals[snapshot.Id], error) };
        var outcomes = await copier.CopyAsync(snapshots, held, stop).ToListAsync(stop);
        await RecordReplacementsAsync(vault, outcomes, stop);
        NoteLosses(outcomes.Where(outcome => !outcome.WasThere).Select(outcome => arrivals[outcome.Source.Id]));
        var backups = outcomes
            .Select(outcome => arrivals[outcome.Source.Id])
            .Where(arrival => arrival is { State: FleetRunState.Completed, Run.Job: not null })
            .GroupBy(arrival => arrival.Run!.Job!, arrival => arrival.Run!.Started)
            .ToImmutableDictionary(job => job.Key, job => job.Max());
        machine.UpdateCopy(target, record =>
            record with
            {
                Backups = backups,
                LastCopy = outcomes.Exists(outcome => !outcome.WasThere || record.LastCopy is null)
                    ? fleet.Options.Time.GetUtcNow()
                    : record.LastCopy,
            }
        );
    }

    // Only the newest copy is sure not to have expired. A rollback or an emptied directory takes that one too.
    private void NoteLosses(IEnumerable<Arrival> copied)
    {
        var newest = machine.CopyAt(target).Backups;
        machine.NoteRepair([
            .. from arrival in copied
            where
                arrival is { State: FleetRunState.Completed, Run: { Job: { } job } run }
                && newest?.GetValueOrDefault(job) == run.Started
            select $"In {target.Location}: the copy of snapshot {arrival.Id[..8]} was damaged or removed outside "
                + "Holdfast. It was copied again, with any others that were missing.",
        ]);
    }

    // One damaged snapshot must not stop the others. Known damage is reported by the check.
    private void Skip(Arrival arrival, HoldfastException error) => _failure ??= arrival.IsDamaged ? null : error;
}
