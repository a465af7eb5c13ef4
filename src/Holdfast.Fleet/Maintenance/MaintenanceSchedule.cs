using Holdfast.Cluster.Jobs;
using Holdfast.Contracts.Jobs;
using Holdfast.Fleet.Jobs;
using Holdfast.Fleet.Machines;
using Holdfast.Fleet.Offsite;

namespace Holdfast.Fleet.Maintenance;

/// <summary>Decides which maintenance is due, from the records in memory.</summary>
internal sealed class MaintenanceSchedule(FleetServices fleet)
{
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);
    private static readonly TimeSpan CopyRetry = TimeSpan.FromMinutes(15);

    private DateTimeOffset Now => fleet.Options.Time.GetUtcNow();

    /// <summary>Whether a crash or a run that was refused space has left data behind.</summary>
    public static bool HasLeftovers(Machine machine) =>
        !machine.Vault.IsExclusive && (machine.Record.Maintenance.IsPruning || machine.Vault.WasFull);

    public bool IsPruneDue(Machine machine)
    {
        // A prune would discard the progress of a long first backup, until the machine has given it up.
        var (record, state) = (machine.Record, machine.Record.Maintenance);
        var hasWork =
            record.LastArrival is not null
            || (record.Run is null && Now - record.Jobs.Values.Max(job => job.LastRun?.Ended) > VaultPruning.MaxDelay);
        return !fleet.Recovery.IsPaused
            && (state.IsPruneRequested || (hasWork && IsDue(machine, state.Prune, job => job.Prune)));
    }

    public bool IsCheckDue(Machine machine)
    {
        // A backup may have stored lost data again, and a prune may have removed what a check complained about.
        var (record, state) = (machine.Record, machine.Record.Maintenance);
        var hasChanged = state.Check is { Error: not null } failed
            ? (state.Prune is { Error: null } pruned && pruned.Time > failed.Time)
                || (record.Run is null && state.Findings?.Change != OffsiteCopy.LastChange(record))
            : state.Lost is { IsEmpty: false };
        return state.IsCheckRequested || hasChanged || IsDue(machine, state.Check, job => job.Check);
    }

    public bool IsOffsiteCheckDue(Machine machine, JobVault target) =>
        machine.CopyAt(target) is { Copy: not null } state
        && (state.LastCopy is not null || state.Copy.Error is not null)
        && (
            state.IsCheckRequested
            || IsDue(machine, state.Check, job => job.Check)
            || (state.Check?.Error is null && IsOffsitePruneDue(machine, target))
        );

    // It follows the server's prune, because a copy that the server no longer has cannot be healed.
    public bool IsOffsitePruneDue(Machine machine, JobVault target) =>
        !machine.Record.IsRevoked
        && !fleet.Recovery.IsPaused
        && machine.CopyAt(target).Pruned != machine.Record.Maintenance.Prune?.Time;

    public bool IsCopyDue(Machine machine, JobVault target)
    {
        var state = machine.CopyAt(target);
        if (state.IsCopyRequested)
            return true;
        var last = state.Copy is { Error: null } done ? done.Time : (DateTimeOffset?)null;
        if (
            !fleet
                .Jobs.RulesAt(machine, target)
                .Exists(one => one?.AllowsCopy(last, Now, fleet.Jobs.Calendars) != false)
        )
            return false;
        return state.Copy is { Error: not null } failed
            ? AgeOf(failed) >= CopyRetry
            : state.Change != OffsiteCopy.LastChange(machine.Record) || state.Revision != fleet.Jobs.Revision;
    }

    public bool IsRecordsCopyDue(RecordsCopyState? last, int fingerprint) =>
        last?.Fingerprint != fingerprint || AgeOf(last.Attempt) >= (last.Attempt.Error is null ? Day : CopyRetry);

    private TimeSpan AgeOf(TaskResult result) => (Now - result.Time).Duration();

    private bool IsDue(Machine machine, TaskResult? last, Func<ScheduledJob, JobSpec> scheduleOf)
    {
        var since = last?.Time ?? machine.Record.Enrolled ?? Now;
        return fleet
            .Jobs.For(machine)
            .Select(scheduleOf)
            .DefaultIfEmpty(ScheduledJob.DefaultMaintenance)
            .Select(schedule => schedule.NextDue(since, since, fleet.Jobs.Calendars))
            .Append(last?.Error is null ? null : since + Day)
            .Any(due => due <= Now);
    }
}
