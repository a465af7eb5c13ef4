using Holdfast.Contracts.Jobs;
using Holdfast.Fleet.Machines;
using Holdfast.Fleet.Maintenance;
using Holdfast.Vault.Checking;
using Holdfast.Vault.Keeping;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Pruning;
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
        var forgetter = new Forgetter(vault, found => PlanForget(machine, found.Readable), TimeProvider.System)
        {
            OnRemoved = (copy, _) => ServerLog.ForgotCopy(logger, copy.Id, vault.Backend.Location),
        };
        try
        {
            if ((await forgetter.RunAsync(stop)).Forget.Count > 0 || report.UnusedBlobs != 0)
                await new Pruner(vault, TimeProvider.System).PruneAsync(new(), stop);
        }
        catch (HoldfastException error) when (error.Code == "vault.read-only")
        {
            ServerLog.CopiesKept(logger, vault.Backend.Location);
        }
    }

    // The rules judge the copies themselves, so neither a loss on this server nor failed copies can empty the vault.
    private ForgetPlan PlanForget(Machine machine, IReadOnlyList<Snapshot> copies)
    {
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
        return new([], removable, [], DeleteAfter: null);
    }
}
