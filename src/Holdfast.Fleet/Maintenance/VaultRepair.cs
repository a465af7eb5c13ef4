using Holdfast.Fleet.Machines;
using Holdfast.Fleet.Offsite;
using Holdfast.Fleet.Storage;
using Holdfast.Vault.Checking;
using Holdfast.Vault.Healing;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Repository;
using Microsoft.Extensions.Logging;

namespace Holdfast.Fleet.Maintenance;

/// <summary>Heals a machine's vault from its off-site copies, and has the machine upload what they lack.</summary>
internal sealed class VaultRepair(FleetServices fleet, Machine machine, ILogger logger)
{
    private static readonly TimeSpan MaxDelay = TimeSpan.FromDays(1);

    private readonly IReadOnlyList<HealSource> _sources = HealSources.Offsite(fleet, machine);
    private readonly List<string> _actions = [];

    private DateTimeOffset Now => fleet.Options.Time.GetUtcNow();

    /// <returns>False if it must wait for the vault, or for the credentials of the off-site vaults.</returns>
    public async Task<bool> TryRunAsync(CancellationToken stop)
    {
        if (_sources.Count > 0 && !fleet.Jobs.HasLogins)
            return false;
        var isOverdue = Now - (machine.RepairWaitsSince ??= Now) >= MaxDelay;
        var access = new ExclusiveAccess(fleet, machine);
        return await access.TryRunAsync(isOverdue, (vault, held) => RepairAsync(vault, held, stop), stop);
    }

    private async Task RepairAsync(VaultRepository vault, VaultLock held, CancellationToken stop)
    {
        if (!Directory.Exists(machine.Vault.SnapshotDirectory))
            await CreateSnapshotDirectoryAsync(stop);
        var removal = new DamageRemoval(machine, vault, held);
        await removal.RebuildIndexAsync(stop);
        var found = await removal.SalvageSuspectsAsync(stop);
        _actions.AddRange(removal.Actions);
        await ReplaceSnapshotsAsync(vault, held, found, stop);

        // The healer would take a snapshot's identity from what the machine wrote.
        var healer = new VaultHealer(vault, fleet.Options.Time) { Warn = Note, RestoresSnapshots = false };
        var healed = await healer.RunAsync(VaultCheck.Suspects(machine), _sources, held, stop);
        _actions.AddRange(healed.Actions);
        _actions.ForEach(action => ServerLog.Repaired(logger, machine.Name, action));
        machine.NoteRepair(_actions);

        var check = new VaultCheck(fleet, machine);
        check.Record(healed.After, OffsiteCopy.LastChange(machine.Record), isRepairWanted: false);
        if (removal.HasDroppedBlobs && machine.Record.Maintenance.Findings is { } findings)
        {
            var jobs = machine.ReadArrivals().Where(one => one.IsDamaged).Select(one => one.Run?.Job).ToHashSet();
            check.MakeDue((job, _) => jobs.Contains(job));
            machine.UpdateMaintenance(record => record with { Findings = findings with { AwaitsBackup = true } });
        }
    }

    // Once the directory exists, a prune removes the data of every snapshot that has not come back.
    private async Task CreateSnapshotDirectoryAsync(CancellationToken stop)
    {
        var directory = machine.Vault.SnapshotDirectory;
        var uncopied = machine.ReadArrivals().Select(arrival => arrival.LastingId).ToHashSet();
        foreach (var source in _sources.TakeWhile(_ => uncopied.Count > 0))
            await source.UseAsync(SubtractAsync, stop);
        if (uncopied.Count > 0)
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "vault.directory-missing",
                $"{directory} is missing, and there is no off-site copy of {Plural.Of(uncopied.Count, "snapshot")}. "
                    + "Restore the directory, or create it empty to give up what was not copied. "
                    + $"Then run 'holdfast fleet repair {machine.Name}'."
            );
        }

        RecordFile.CreateDirectory(directory);
        Note($"Created the missing directory {directory}.");

        async Task SubtractAsync(VaultRepository offsite, CancellationToken token) =>
            uncopied.ExceptWith((await CopyStamp.ListAsync(offsite, machine.Record.Id, token)).Select(one => one.Id));
    }

    private async Task ReplaceSnapshotsAsync(
        VaultRepository vault,
        VaultLock held,
        CheckReport found,
        CancellationToken stop
    )
    {
        var (unreadable, arrivals) = (VaultCheck.UnreadableSnapshots(found), fleet.Vaults.ReconcileArrivals(machine));
        var lost = machine.Record.Maintenance.Lost ?? [];
        var wanted = arrivals
            .Where(arrival => unreadable.Contains(arrival.Id))
            .Concat(lost.ExceptBy(arrivals.Select(arrival => arrival.LastingId), arrival => arrival.LastingId))
            .DistinctBy(arrival => arrival.LastingId)
            .ToDictionary(arrival => arrival.LastingId);
        var mayReturn = false;
        foreach (var source in _sources.TakeWhile(_ => wanted.Count > 0))
        {
            try
            {
                await source.UseAsync(ImportAsync, stop);
            }
            catch (HoldfastException error)
            {
                Note($"Snapshots could not be fetched from {source.Name}: {error.Message}");
                mayReturn = true;
            }
        }

        var left = lost.FindAll(arrival => wanted.ContainsKey(arrival.LastingId));
        machine.UpdateMaintenance(record => record with { Lost = mayReturn ? left : null });
        if (mayReturn)
            return;
        foreach (var arrival in left)
            Note($"Snapshot {arrival.Id[..8]} of {arrival.Time:u} is lost: its file is gone, and has no usable copy.");

        async Task ImportAsync(VaultRepository offsite, CancellationToken token)
        {
            var import = new CopyImport(machine, offsite, Note);
            foreach (var arrival in await import.RunAsync(vault, held, one => wanted.GetValueOrDefault(one.Id), token))
            {
                wanted.Remove(arrival.LastingId, out var old);
                machine.UpdateArrivals(all =>
                    [.. all.Where(other => other.Id != arrival.Id).Append(arrival).OrderBy(other => other.Time)]
                );
                if (unreadable.Contains(old!.Id))
                    new SnapshotRemoval(fleet.Vaults).Remove(machine, [old.Id]);
                Note($"Replaced snapshot {old.Id[..8]} with {arrival.Id[..8]}, from {offsite.Backend.Location}.");
            }
        }
    }

    private void Note(string text)
    {
        lock (_actions)
            _actions.Add(text);
    }
}
