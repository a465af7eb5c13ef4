using Holdfast.Contracts.Jobs;
using Holdfast.Fleet.Jobs;
using Holdfast.Fleet.Machines;
using Holdfast.Vault.Copying;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Fleet.Offsite;

/// <summary>Copies a machine's backups to the off-site vaults of its jobs.</summary>
internal sealed class OffsiteCopy(FleetServices fleet)
{
    /// <summary>The time of the last event that gave the machine something to copy.</summary>
    public static DateTimeOffset? LastChange(MachineRecord record) =>
        record
            .Jobs.Values.Select(job => job.LastRun is { Snapshot: not null } run ? run.Ended : null)
            .Append(record.LastArrival)
            .Max();

    /// <summary>The arrivals that belong in each off-site vault.</summary>
    public static ILookup<JobVault, Arrival> Targets(
        IReadOnlyList<ScheduledJob> jobs,
        IReadOnlyList<Arrival> arrivals
    ) =>
        (
            from job in jobs
            from vault in job.Job.Copies ?? []
            from arrival in arrivals
            where Covers(job, arrival)
            select (vault, arrival)
        )
            .Distinct()
            .ToLookup(one => one.vault, one => one.arrival);

    public async Task<bool> RunAsync(Machine machine, CancellationToken stop)
    {
        var (change, revision) = (LastChange(machine.Record), fleet.Jobs.Revision);
        using var use = machine.Vault.Enter();
        var arrivals = fleet.Vaults.ReconcileArrivals(machine);
        await using var source = await fleet.Vaults.OpenAsync(machine, stop);
        await source.LoadIndexAsync((_, _) => { }, stop);
        HoldfastException? failure = null;
        foreach (var target in Targets(fleet.Jobs.For(machine), arrivals))
        {
            List<Snapshot> snapshots = [];
            foreach (var arrival in target)
            {
                await TryAsync(async () =>
                {
                    var snapshot = await SnapshotFiles.LoadAsync(source, arrival.Id, stop);
                    snapshots.Add(CopyStamp.Apply(snapshot, arrival, machine.Record.Id));
                });
            }

            if (snapshots.Count == 0)
                continue;
            await TryAsync(() => CopyAsync(source, snapshots, target.Key, machine.Name, stop));
        }

        if (failure is not null)
            throw failure;
        machine.UpdateMaintenance(record => record with { Copied = change, CopiedRevision = revision });
        return true;

        // One damaged snapshot or unreachable vault must not stop the other copies.
        async Task TryAsync(Func<Task> step)
        {
            try
            {
                await step();
            }
            catch (HoldfastException error)
            {
                failure ??= error;
            }
        }
    }

    // Archived WAL arrives without a report.
    private static bool Covers(ScheduledJob job, Arrival arrival) =>
        arrival.State is null ? job.Job.Kind == "database" && !arrival.IsRecovered : arrival.Run?.Job == job.Name;

    private async Task CopyAsync(
        VaultRepository source,
        List<Snapshot> snapshots,
        JobVault vault,
        string machine,
        CancellationToken stop
    )
    {
        await using var offsite = new OffsiteVault(vault, machine, fleet.Jobs.Logins);
        await using var target = await offsite.OpenAsync(source.Config, stop);
        await using var held = await VaultLock.ShareAsync(target, TimeProvider.System, stop);
        await target.LoadIndexAsync(stop);
        HoldfastException? damage = null;
        var copier = new Copier(source, target) { OnDamaged = (_, error) => damage ??= error };
        await copier.CopyAsync(snapshots, held, stop).CountAsync(stop);
        if (damage is not null)
            throw damage;
    }
}
