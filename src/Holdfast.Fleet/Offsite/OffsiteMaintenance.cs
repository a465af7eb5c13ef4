using Holdfast.Contracts.Jobs;
using Holdfast.Fleet.Machines;
using Holdfast.Fleet.Maintenance;
using Holdfast.Vault.Checking;
using Holdfast.Vault.Keeping;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Pruning;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;
using Microsoft.Extensions.Logging;

namespace Holdfast.Fleet.Offsite;

/// <summary>Checks a machine's off-site vault, and applies retention to it if it is sound.</summary>
internal sealed class OffsiteMaintenance(FleetServices fleet, Machine machine, JobVault target, ILogger logger)
{
    public async Task<bool> RunAsync(CancellationToken stop)
    {
        // The next copy then compares all snapshots, and replaces any that the off-site vault has lost.
        machine.UpdateCopy(target, record => record with { Change = null });
        await using var offsite = OffsiteVault.Of(fleet, target, machine.Name);
        var vault = await offsite.OpenAsync(create: null, stop);
        CheckReport report;
        await using (await VaultLock.ShareAsync(vault, TimeProvider.System, stop))
            report = await new VaultCheck(fleet).CheckAsync(machine, vault, stop);
        if (!report.IsSound)
        {
            var error = VaultCheck.ErrorOf(report);
            throw new HoldfastException(error.Kind, error.Code, $"{vault.Backend.Location}: {error.Message}");
        }

        if (!machine.Record.IsRevoked && !fleet.Recovery.IsPaused)
            await PruneAsync(vault, report, stop);
        return true;
    }

    private async Task PruneAsync(VaultRepository vault, CheckReport report, CancellationToken stop)
    {
        var forgetter = new Forgetter(vault, found => PlanForget(found.Readable), TimeProvider.System)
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
    private ForgetPlan PlanForget(IReadOnlyList<Snapshot> copies)
    {
        var arrivals = copies.Select(copy => CopyStamp.Read(copy, machine.Record.Id)).OfType<Arrival>().Distinct();
        var expired = ArrivalRetention
            .Expired(
                [.. arrivals.Where(arrival => arrival.State is not null)],
                fleet.Jobs.For(machine),
                fleet.Options.MinimumRetention,
                fleet.Options.Time.GetUtcNow()
            )
            .Select(arrival => arrival.Id)
            .Except(machine.ReadArrivals().Select(arrival => arrival.LastingId))
            .ToHashSet();
        var removable = copies
            .Where(copy => expired.Contains(copy.LastingId) && !copy.IsHeld() && copy.Pin is null)
            .ToList();
        return new([], removable, [], DeleteAfter: null);
    }
}
