using Holdfast.Contracts.Jobs;
using Holdfast.Fleet.Machines;
using Holdfast.Fleet.Maintenance;
using Holdfast.Protection.Databases;
using Holdfast.Vault.Checking;
using Holdfast.Vault.Healing;
using Holdfast.Vault.Keeping;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Pruning;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;
using Microsoft.Extensions.Logging;

namespace Holdfast.Fleet.Offsite;

/// <summary>Checks and heals a machine's off-site vault, and applies retention to it if it is sound.</summary>
internal sealed class OffsiteMaintenance(FleetServices fleet, Machine machine, JobVault target, ILogger logger)
{
    public async Task<bool> RunAsync(CancellationToken stop)
    {
        if (machine.Vault.IsExclusive)
            return false;
        await using var offsite = OffsiteVault.Of(fleet, target, machine.Name);
        var (vault, report) = await VerifyAsync(offsite, stop);
        if (!new MaintenanceSchedule(fleet).IsOffsitePruneDue(machine, target))
            return true;
        var follows = machine.Record.Maintenance.Prune?.Time;
        await PruneAsync(vault, report, stop);
        machine.UpdateCopy(target, record => record with { Pruned = follows });
        return true;
    }

    private async Task<(VaultRepository, CheckReport)> VerifyAsync(OffsiteVault offsite, CancellationToken stop)
    {
        var (state, now) = (machine.CopyAt(target), fleet.Options.Time.GetUtcNow());
        try
        {
            var vault = await offsite.OpenAsync(create: null, stop);
            var since = state.ReadUntil ?? state.LastCopy;
            var options = new CheckScope(fleet, machine).OptionsFor(vault, state.IsCheckRequested, since, now);
            var report = await HealAsync(vault, options, stop);
            if (report.DamagedSnapshots.Count > 0 && await new OffsiteCopy(fleet, machine, target).RunAsync(stop))
                report = await HealAsync(vault, new(), stop);

            // The copy compares all snapshots, and replaces any that the off-site vault has lost. A request would not
            // wait for the copy's window.
            var hasRules = fleet.Jobs.HasRulesAt(machine, target);
            machine.UpdateCopy(target, record =>
                record with
                {
                    IsDamaged = !report.IsSound,
                    ReadUntil = now,
                    IsCopyRequested = record.IsCopyRequested || !hasRules,
                    Revision = hasRules ? null : record.Revision,
                }
            );
            return VaultCheck.ErrorOf(report) is { } error ? throw Unhealed(vault, error) : (vault, report);
        }
        catch (HoldfastException error)
            when (VaultErrors.IsLoss(error) && error.Code is not ("lock.held" or "lock.lost"))
        {
            machine.UpdateCopy(target, old => old with { IsDamaged = old.LastCopy is not null, Change = null });
            throw;
        }
    }

    private HoldfastException Unhealed(VaultRepository vault, string error) =>
        new(
            ErrorKind.Conflict,
            "vault.damaged",
            $"{vault.Backend.Location}: {error} No copy there expires until it is repaired. To give up the lost "
                + "data, run 'holdfast vault repair index', 'repair packs' for any damaged packs, and "
                + "'repair snapshots --forget' on that vault, each with --apply. "
                + $"Then run 'holdfast fleet check {machine.Name}'."
        );

    private async Task<CheckReport> HealAsync(VaultRepository vault, CheckOptions options, CancellationToken stop)
    {
        // Snapshots come only from a copy, which replaces the machine's times and tags.
        var healer = new VaultHealer(vault, fleet.Options.Time) { Warn = Log, RestoresSnapshots = false };
        var others = HealSources.Offsite(fleet, machine).Where(source => source.Name != target.Location);
        await using var held = await VaultLock.ShareAsync(vault, TimeProvider.System, stop);
        var healed = await healer.RunAsync(options, [HealSources.Server(fleet, machine), .. others], held, stop);
        healed.Lines().ToList().ForEach(Log);
        machine.NoteRepair([.. healed.Actions.Select(action => $"In {target.Location}: {action}")]);
        return healed.After;
    }

    private void Log(string text) => ServerLog.Repaired(logger, machine.Name, $"In {target.Location}: {text}");

    private async Task PruneAsync(VaultRepository vault, CheckReport report, CancellationToken stop)
    {
        var hasDamage = report.Known.Names.Count > 0;
        var forgetter = new Forgetter(vault, found => PlanForget(found.Readable), TimeProvider.System)
        {
            OnRemoved = (copy, _) => ServerLog.ForgotCopy(logger, copy.Id, vault.Backend.Location),
        };
        try
        {
            var removed = (await forgetter.RunAsync(stop)).Forget.Count + await MergeLogsAsync(vault, stop);
            if (removed > 0 || report.UnusedBlobs != 0 || hasDamage)
                await new Pruner(vault, TimeProvider.System) { Warn = Log }.PruneAsync(new(), stop);
        }
        catch (HoldfastException error) when (error.Code == "vault.read-only")
        {
            ServerLog.CopiesKept(logger, vault.Backend.Location);
        }
    }

    private async Task<int> MergeLogsAsync(VaultRepository vault, CancellationToken stop)
    {
        if (!fleet.Jobs.HasRulesAt(machine, target))
            return 0;
        var (plan, present) = (OffsitePlan.Of(fleet, machine, target), OnServer());
        var merge = new LogMerge(vault, Log, TimeProvider.System)
        {
            MayMerge = copy => CopyStamp.Read(copy, machine.Record.Id) is { } stamp && plan.MayMerge(stamp, present),
        };
        var parts = (await merge.RunAsync(stop)).Removed;
        if (parts > 0)
            Log($"Merged {Plural.Of(parts, "log snapshot")}.");
        return parts;
    }

    private HashSet<string> OnServer() => [.. machine.ReadArrivals().Select(arrival => arrival.LastingId)];

    private ForgetPlan PlanForget(IReadOnlyList<Snapshot> copies)
    {
        var stamps = copies.Select(copy => CopyStamp.Read(copy, machine.Record.Id)).OfType<Arrival>().ToList();
        var present = OnServer();
        var plan = OffsitePlan.Of(fleet, machine, target);
        if (plan.CountExempt(stamps, present) is > 0 and var exempt)
        {
            Log(
                $"Retention skips {Plural.Of(exempt, "snapshot")} without a run outcome or unknown to the recovered "
                    + "server. Remove those that you no longer need with 'holdfast vault forget'."
            );
        }

        var expired = plan.Expired(stamps, present);
        expired.IntersectWith(
            new ExpiryLedger(fleet, machine).FindDue(target.Location, plan.Unkept(stamps), plan.Jobs)
        );
        var removable = copies
            .Where(copy => expired.Contains(copy.LastingId) && !copy.IsHeld() && copy.Pin is null)
            .ToList();
        return new([], removable, [], DeleteAfter: null);
    }
}
