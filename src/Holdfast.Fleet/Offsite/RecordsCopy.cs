using Holdfast.Contracts.Jobs;
using Holdfast.Fleet.Machines;
using Holdfast.Fleet.Recovery;
using Holdfast.Vault.Keeping;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Pruning;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;
using Microsoft.Extensions.Logging;

namespace Holdfast.Fleet.Offsite;

/// <param name="Fingerprint">That of the records at the attempt.</param>
/// <param name="Saved">The last success.</param>
internal sealed record RecordsCopyState(TaskResult Attempt, int Fingerprint, DateTimeOffset? Saved);

/// <summary>Saves the server's own records in an off-site vault, for <see cref="FleetRecovery"/>.</summary>
internal sealed class RecordsCopy(FleetServices fleet, ILogger logger)
{
    private const int KeptNewest = 10;
    private const int KeptDays = 30;

    /// <summary>Changes with whatever the copies of snapshots do not tell: keys, jobs and machines.</summary>
    public int Fingerprint()
    {
        var files = new DirectoryInfo(fleet.Options.DataDirectory)
            .EnumerateFiles("*.json")
            .Where(file => file.Name != MachineRegistry.ContactsFile)
            .Select(file => HashCode.Combine(file.Name, file.LastWriteTimeUtc));
        var machines =
            from machine in fleet.Machines.All
            let record = machine.Record
            select HashCode.Combine(record.Id, record.CredentialHash, record.IsRevoked, record.Token, record.Settings);
        return files.Concat(machines).Aggregate(0, (all, one) => all ^ one);
    }

    public async Task<bool> RunAsync(JobVault target, CancellationToken stop)
    {
        await using var offsite = OffsiteVault.Of(fleet, target, RecordsArchive.VaultName);
        var vault = await offsite.OpenAsync(new(), stop);
        await using (var held = await VaultLock.ShareAsync(vault, TimeProvider.System, stop))
        {
            // The index is not loaded, so that the new snapshot does not depend on any older file.
            var snapshot = await RecordsArchive.WriteAsync(fleet, vault, stop);
            await held.EnsureHeldAsync(stop);
            await SnapshotFiles.SaveAsync(vault, snapshot, stop);
        }

        if (!fleet.Recovery.IsPaused)
            await ExpireAsync(vault, stop);
        return true;
    }

    private async Task ExpireAsync(VaultRepository vault, CancellationToken stop)
    {
        try
        {
            var forgetter = new Forgetter(vault, Plan, TimeProvider.System) { ToleratesDamage = true };
            if ((await forgetter.RunAsync(stop)).Forget.Count > 0)
                await new Pruner(vault, TimeProvider.System).PruneAsync(new(), stop);
        }
        catch (HoldfastException error)
        {
            // The new records are saved, and the old ones are small.
            ServerLog.TaskFailed(logger, $"Removing old records from {vault.Backend.Location}", error.Message);
        }
    }

    private ForgetPlan Plan(SnapshotInventory found)
    {
        var own = found.Readable.Where(snapshot => snapshot.Hostname == fleet.Secret.Id).ToList();
        var daily = own.DistinctBy(snapshot => snapshot.Time.Date).TakeLast(KeptDays).Select(snapshot => snapshot.Id);
        var expired = own.SkipLast(KeptNewest).ExceptBy(daily, snapshot => snapshot.Id);
        return new([], [.. expired.Where(one => !one.IsHeld() && one.Pin is null)], [], DeleteAfter: null);
    }
}
