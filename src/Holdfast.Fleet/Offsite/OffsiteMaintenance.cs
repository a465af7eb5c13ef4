using Holdfast.Contracts.Jobs;
using Holdfast.Fleet.Machines;
using Holdfast.Fleet.Maintenance;
using Holdfast.Vault.Checking;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Pruning;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;
using Microsoft.Extensions.Logging;

namespace Holdfast.Fleet.Offsite;

/// <summary>Checks a machine's off-site vaults, and applies retention to those that are sound.</summary>
internal sealed class OffsiteMaintenance(FleetServices fleet, ILogger logger)
{
    public async Task<bool> RunAsync(Machine machine, CancellationToken stop)
    {
        using var use = machine.Vault.Enter();

        // The next copy then compares all snapshots, and replaces any that an off-site vault has lost.
        machine.UpdateMaintenance(record => record with { Copied = null });
        HoldfastException? failure = null;
        foreach (var target in OffsiteCopy.Targets(fleet.Jobs.For(machine), fleet.Vaults.ReconcileArrivals(machine)))
        {
            try
            {
                await MaintainAsync(machine, target.Key, stop);
            }
            catch (HoldfastException error)
            {
                failure ??= error;
            }
        }

        return failure is null ? true : throw failure;
    }

    private async Task MaintainAsync(Machine machine, JobVault target, CancellationToken stop)
    {
        await using var offsite = new OffsiteVault(target, machine.Name, fleet.Jobs.Logins);
        await using var vault = await offsite.OpenAsync(source: null, stop);
        CheckReport report;
        await using (await VaultLock.ShareAsync(vault, TimeProvider.System, stop))
            report = await new VaultCheck(fleet).CheckAsync(machine, vault, stop);
        if (!report.IsSound)
        {
            var error = VaultCheck.ErrorOf(report);
            throw new HoldfastException(error.Kind, error.Code, $"{vault.Backend.Location}: {error.Message}");
        }

        if (machine.Record.IsRevoked)
            return;
        await using var held = await VaultLock.ExcludeAsync(vault, TimeProvider.System, stop);
        try
        {
            if (await ForgetAsync(machine, vault, stop) == 0 && report.UnusedBlobs == 0)
                return;
            var pruner = new Pruner(vault, TimeProvider.System);
            await pruner.RunAsync(await pruner.PlanAsync(new(), [], stop), held, stop);
        }
        catch (HoldfastException error) when (error.Code == "vault.read-only")
        {
            ServerLog.CopiesKept(logger, vault.Backend.Location);
        }
    }

    // The rules judge the copies themselves, so neither a loss on this server nor failed copies can empty the vault.
    private async Task<int> ForgetAsync(Machine machine, VaultRepository vault, CancellationToken stop)
    {
        var copies = await SnapshotFiles.ListForRemovalAsync(vault, stop);
        var arrivals = copies.Select(copy => CopyStamp.Read(copy, machine.Record.Id)).OfType<Arrival>().Distinct();
        var expired = ArrivalRetention
            .Expired(
                [.. arrivals],
                fleet.Jobs.For(machine),
                fleet.Options.MinimumRetention,
                fleet.Options.Time.GetUtcNow()
            )
            .Select(arrival => arrival.Id)
            .Except(machine.Vault.ListSnapshots())
            .ToHashSet();
        var removable = copies
            .Where(copy => expired.Contains(copy.LastingId) && !copy.IsHeld() && copy.Pin is null)
            .ToList();
        foreach (var copy in removable)
        {
            await SnapshotFiles.RemoveAsync(vault, copy, stop);
            ServerLog.ForgotCopy(logger, copy.Id, vault.Backend.Location);
        }

        return removable.Count;
    }
}
