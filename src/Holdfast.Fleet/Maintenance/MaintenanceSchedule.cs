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

    public bool IsPruneDue(Machine machine)
    {
        var state = machine.Record.Maintenance;
        if (state.IsPruning || fleet.Recovery.IsPaused)
            return state.IsPruning;
        return state.IsPruneRequested || IsDue(machine, state.Prune, job => job.Prune);
    }

    // A prune may have removed what a check complained about.
    public bool IsCheckDue(Machine machine) =>
        (
            machine.Record.Maintenance is { Check: { Error: not null } failed, Prune: { Error: null } pruned }
            && pruned.Time > failed.Time
        ) || IsDue(machine, machine.Record.Maintenance.Check, job => job.Check);

    public bool IsOffsiteCheckDue(Machine machine, JobVault target) =>
        machine.CopyAt(target) is { LastCopy: not null } state && IsDue(machine, state.Check, job => job.Check);

    public bool IsCopyDue(Machine machine, JobVault target)
    {
        var state = machine.CopyAt(target);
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
