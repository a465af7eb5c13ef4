using Holdfast.Contracts.Fleet;
using Holdfast.Fleet.Machines;

namespace Holdfast.Fleet.Jobs;

/// <summary>Lists and cancels the backups and restores that wait or run.</summary>
internal sealed class ActivityService(JobCatalog catalog, RunService runs, TimeProvider time)
{
    private const string Restore = RunService.RestoreJob;

    public IEnumerable<FleetActivity> List(Machine machine)
    {
        var (record, now) = (machine.Record, time.GetUtcNow());
        if (record.CredentialHash is null)
            yield break;
        if (record.Run is { } run)
        {
            var state = run.IsCancelled ? FleetActivityState.Cancelling : FleetActivityState.Running;
            var details = $"Run {run.Id}. {(run.Job is null ? record.RunNote : null)}".TrimEnd();
            yield return new(machine.Name, run.Job ?? Restore, state, run.Started, details);
        }

        if (record.Restore is { } restore)
            yield return Waiting(Restore, record.RestoreRequested, RunService.Describe(restore));
        foreach (var job in catalog.For(machine))
        {
            var progress = RunService.ProgressOf(record, job.Name);
            if (progress.IsRequested)
                yield return Waiting(job.Name, null, "Requested by an administrator.");
            else if (record.Run?.Job != job.Name && runs.NextStart(machine, job, now) <= now)
                yield return Waiting(job.Name, null, progress.Failures > 0 ? "A retry is due." : "It is due.");
        }

        FleetActivity Waiting(string job, DateTimeOffset? since, string details) =>
            new(machine.Name, job, FleetActivityState.Waiting, since, details);
    }

    public string Cancel(Machine machine, FleetCancelRequest request)
    {
        lock (machine.Sync)
            return string.Join(' ', request.Select(machine.Name, List(machine)).Select(one => Cancel(machine, one)));
    }

    private string Cancel(Machine machine, FleetActivity activity)
    {
        if (catalog.For(machine).FirstOrDefault(one => one.Name == activity.Job) is { } job)
        {
            var progress = runs.CurrentProgress(machine, job);
            var skipped = RunPlanner.Skip(job.Backup, progress, time.GetUtcNow(), catalog.Calendars);
            machine.Update(record => record with { Jobs = record.Jobs.SetItem(job.Name, skipped) });
        }

        if (activity.State != FleetActivityState.Waiting)
        {
            // The run stays open, because only the machine knows when it has stopped.
            machine.Update(record => record with { Run = record.Run! with { IsCancelled = true } });
            return activity.Job == Restore
                ? $"Machine {machine.Name} stops its restore at its next contact. Files that it has written remain."
                : $"Machine {machine.Name} stops job {activity.Job} at its next contact.";
        }

        if (activity.Job != Restore)
            return $"Machine {machine.Name} skips job {activity.Job} until its next scheduled time.";
        runs.WithdrawRestore(machine);
        return $"The waiting restore of machine {machine.Name} was cancelled before it started.";
    }
}
