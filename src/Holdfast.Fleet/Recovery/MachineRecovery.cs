using System.Collections.Immutable;
using Holdfast.Fleet.Jobs;
using Holdfast.Fleet.Machines;
using Holdfast.Fleet.Offsite;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Repository;

namespace Holdfast.Fleet.Recovery;

/// <summary>Rebuilds one machine's vault and arrivals from its saved records and its off-site vault.</summary>
internal sealed class MachineRecovery(Machine machine, JobCatalog jobs, List<string> warnings)
{
    /// <param name="offsite">Null if it has none.</param>
    /// <returns>The number of recovered snapshots.</returns>
    public async Task<int> RunAsync(VaultRepository? offsite, CancellationToken stop)
    {
        await using var vault = await VaultOpener.OpenForRecoveryAsync(machine, offsite?.Config, stop);
        var saved = machine.ReadArrivals();
        var arrivals = offsite is null ? [] : await ImportAsync(offsite, vault, saved, stop);
        var missing = saved.ExceptBy(arrivals.Select(one => one.LastingId), one => one.LastingId).ToList();
        if (missing.Count > 0)
        {
            warnings.Add(
                $"Machine {machine.Name}: this vault has no usable copy of {Plural.Of(missing.Count, "snapshot")}. "
                    + $"The newest of them arrived at {missing.Max(one => one.Time):u}."
            );
        }

        machine.WriteArrivals(arrivals);
        if (machine.Damage is null)
            machine.Update(record => RecoveredRecord.Of(record, arrivals, jobs.Offsite.Count > 1 ? [.. missing] : []));
        return arrivals.Count;
    }

    private async Task<ImmutableList<Arrival>> ImportAsync(
        VaultRepository offsite,
        VaultRepository vault,
        ImmutableList<Arrival> saved,
        CancellationToken stop
    )
    {
        // Only an interrupted recovery can have left a lock.
        await VaultLock.UnlockAsync(vault, all: true, TimeProvider.System, stop);
        await using var held = await VaultLock.ShareAsync(vault, TimeProvider.System, stop);
        var known = saved.Concat(machine.Record.Maintenance.Lost ?? []).ToLookup(arrival => arrival.LastingId);
        var import = new CopyImport(machine, offsite, text => warnings.Add($"Machine {machine.Name}: {text}"));

        // An older copy that the records do not list had expired or was deleted on the server. An empty or
        // rebuilt list proves nothing.
        var isListComplete = !saved.IsEmpty && machine.Record.Maintenance.Rebuild is null;
        var listedUntil = isListComplete ? machine.Record.LastArrival : null;
        return await import.RunAsync(
            vault,
            held,
            copy =>
                known[copy.Id].FirstOrDefault() is { IsRecovered: false } arrival ? arrival with { State = copy.State }
                : known.Contains(copy.Id) || !(copy.Time < listedUntil) || machine.Record.HasGapAt(copy.Time)
                    ? WithKind(copy)
                : null,
            stop
        );
    }

    private Arrival WithKind(Arrival arrival) =>
        arrival.Run is { } run && jobs.For(machine).FirstOrDefault(one => one.Name == run.Job)?.Job is { } job
            ? arrival with
            {
                Run = run with { Kind = job.Kind, DataName = job.DataName },
            }
            : arrival;
}
