using System.Security.Cryptography;
using Holdfast.Cluster.Jobs;
using Holdfast.Contracts.Fleet;
using Holdfast.Fleet.Machines;
using Holdfast.Fleet.Protocol;

namespace Holdfast.Fleet.Jobs;

/// <summary>Starts and ends the runs of machines.</summary>
internal sealed class RunService(JobCatalog catalog, VaultOpener vaults, TimeProvider time)
{
    /// <summary>The job name that runs of a restore show.</summary>
    public const string RestoreJob = "restore";

    private static readonly TimeSpan RestoreLifetime = TimeSpan.FromDays(1);

    public static JobProgress ProgressOf(MachineRecord record, string job) =>
        record.Jobs.GetValueOrDefault(job) ?? new();

    /// <summary>Returns a job's progress without the runs that had another source, so that it is due at once.</summary>
    public JobProgress CurrentProgress(Machine machine, ScheduledJob job)
    {
        var progress = ProgressOf(machine.Record, job.Name);
        return progress with
        {
            Handled = IfCurrent(job, progress.Handled),
            LastBackup = IfCurrent(job, progress.LastBackup),
        };
    }

    /// <summary>Returns the start of a run, or null if the job's source has changed since.</summary>
    public DateTimeOffset? IfCurrent(ScheduledJob job, DateTimeOffset? started) =>
        // After the clock was set back, no run would be late enough, and the job would run without end.
        catalog.Sources.Since(job.Name)
            is { } since
        && started < since
        && since <= time.GetUtcNow()
            ? null
            : started;

    public DateTimeOffset? NextStart(Machine machine, ScheduledJob job, DateTimeOffset now) =>
        job.Job.Suspended || catalog.ObstacleOf(job, machine) is not null
            ? null
            : RunPlanner.NextStart(SpecOf(machine, job), CurrentProgress(machine, job), now, catalog.Calendars);

    /// <summary>Handles a poll. It writes to disk only if a run starts or ends.</summary>
    /// <returns>The lines of the job to run, or an empty string.</returns>
    public string Poll(Machine machine)
    {
        lock (machine.Sync)
        {
            if (machine.Record.Run is { } unreported)
                End(machine, unreported, JudgeUnreported(machine, unreported), "");
            ExpireRestore(machine);
            if (machine.Vault.IsExclusive || machine.Record.Maintenance.IsPruning)
                return "";

            var now = time.GetUtcNow();
            if (machine.Record.Restore is { } restore)
            {
                var restoring = new OpenRun(NewRunId(), null, now, IsManual: true);
                machine.Update(record => record with { Run = restoring, RunNote = Describe(restore), Restore = null });
                return $"run {restoring.Id}\n{LinesOf(restore)}";
            }

            if (machine.Record.Maintenance.NeedsRepair)
                return "";
            var due = catalog.For(machine).Select(job => (Job: job, Start: NextStart(machine, job, now)));
            if (due.Where(one => one.Start <= now).OrderBy(one => one.Start).FirstOrDefault().Job is not { } next)
                return "";

            var progress = CurrentProgress(machine, next);
            var run = new OpenRun(
                NewRunId(),
                next.Name,
                now,
                progress.IsRequested,
                next.Job.Kind,
                next.Job.DataName,
                next.Job.AllowEmpty
            );
            var started = RunPlanner.Start(SpecOf(machine, next), progress, now, catalog.Calendars);
            var defaults = FileDefaults.Of(next.Job, machine.Record.Settings, machine.Claims);
            machine.Update(record =>
                record with
                {
                    Run = run,
                    RunNote = defaults.Describe(),
                    Jobs = record.Jobs.SetItem(next.Name, started),
                }
            );
            return $"run {run.Id}\nhost {machine.Name}\n{defaults.Lines}{next.Lines}";
        }
    }

    /// <returns>Whether the run may continue.</returns>
    public bool ReportProgress(Machine machine, string runId, string output)
    {
        var progress = ResticOutput.ReadProgress(output);
        lock (machine.Sync)
        {
            if (machine.Record.Run is not { } run || run.Id != runId)
                return false;
            if (progress != default)
                machine.Progress = progress;
            machine.Pollers.NoteProgress(time.GetUtcNow());
            if (run.IsCancelled)
                return false;
            var job = catalog.For(machine).FirstOrDefault(one => one.Name == run.Job);
            return run.IsManual || job?.Backup.Hours?.IsOpen(time.GetUtcNow(), catalog.Calendars) != false;
        }
    }

    public void ReportResult(Machine machine, string runId, long exitCode, string output)
    {
        lock (machine.Sync)
        {
            if (machine.Record.Run is not { } run || run.Id != runId)
            {
                // A repeated report changes nothing, and neither does one for a run that the server has ended.
                if (machine.ReadRuns().Exists(ended => ended.Id == runId))
                    return;
                throw FleetErrors.RunNotFound(machine.Name);
            }

            var arrived = vaults.ReconcileArrivals(machine).Where(arrival => arrival.Run?.Id == runId);
            var outcome = ResticOutput.Judge(run, exitCode, output, arrived.Select(arrival => arrival.Id));
            if (run.Kind == "command" && outcome.State == FleetRunState.Completed)
            {
                var minimum = catalog.For(machine).FirstOrDefault(job => job.Name == run.Job)?.Job.MinBytes;
                var completed = machine.ReadRuns().Where(one => one.Job == run.Job && one.State == outcome.State);
                outcome = ResticOutput.JudgeDump(outcome, minimum, completed.MaxBy(one => one.Started)?.BytesTotal);
            }

            if (outcome.Snapshot is { } id)
            {
                var figures = run.Kind is "files" or "machine" ? ResticOutput.ReadFigures(output, run.Started) : null;
                var others = machine.ReadArrivals().RemoveAll(arrival => arrival.Id == id);
                if (figures is not null)
                    machine.Update(record => SuspectArrivals.Judge(record, run.Job!, figures, others));
                var suspicion = machine.Record.Jobs.GetValueOrDefault(run.Job ?? "")?.Suspicion;
                machine.UpdateArrivals(arrivals =>
                    arrivals.ConvertAll(one =>
                        one.Id == id
                            ? one with
                            {
                                State = outcome.State,
                                Figures = figures,
                                Suspicion = suspicion,
                            }
                            : one
                    )
                );
            }

            End(machine, run, outcome, UntrustedText.Lines(output));
        }
    }

    /// <summary>Ends the open run, if there is one.</summary>
    public void Interrupt(Machine machine, string reason)
    {
        lock (machine.Sync)
        {
            if (machine.Record.Run is { } run)
                End(machine, run, new(FleetRunState.Interrupted, reason), "");
        }
    }

    /// <summary>Cancels a restore that waited so long that nobody expects it to overwrite files any more.</summary>
    public void ExpireRestore(Machine machine)
    {
        lock (machine.Sync)
        {
            var now = time.GetUtcNow();
            if (
                machine.Record is not { Restore: not null, RestoreRequested: { } since }
                || now - since < RestoreLifetime
            )
                return;
            const string Reason = "The restore was cancelled, because the machine did not start it within a day.";
            var run = new FleetRun(NewRunId(), RestoreJob, FleetRunState.Failed, Reason, since, now);
            machine.AddRun(run, "");
            machine.Update(record => record with { Restore = null, LastRestore = run });
        }
    }

    /// <summary>Cancels the waiting restore, if there is one. This is no failure, so it raises no alert.</summary>
    public void WithdrawRestore(Machine machine)
    {
        lock (machine.Sync)
        {
            if (machine.Record is not { Restore: { } restore, RestoreRequested: var since })
                return;
            const string Reason = "An administrator cancelled the restore before it started.";
            var now = time.GetUtcNow();
            machine.Update(record => record with { Restore = null });
            var run = new FleetRun(NewRunId(), RestoreJob, FleetRunState.Interrupted, Reason, since ?? now, now);
            machine.AddRun(run, Describe(restore));
        }
    }

    public static string Describe(FleetRestoreRequest restore) =>
        $"Restore of snapshot {restore.Snapshot[..8]} into '{restore.Target}'.";

    public string RequestRun(Machine machine)
    {
        var jobs = catalog.For(machine).Where(job => !job.Job.Suspended && catalog.ObstacleOf(job, machine) is null);
        var names = jobs.Select(job => job.Name).ToList();
        machine.Update(record =>
            record.CredentialHash is null ? throw FleetErrors.NotEnrolled(machine.Name)
            : names.Count == 0
                ? throw new HoldfastException(
                    ErrorKind.Conflict,
                    "fleet.no-job",
                    $"Machine {machine.Name} has no job that can run.",
                    "Add the machine to a policy, or see the machine's errors."
                )
            : record with
            {
                Jobs = record.Jobs.SetItems(
                    names.ToDictionary(name => name, name => ProgressOf(record, name) with { IsRequested = true })
                ),
            }
        );
        return $"Machine {machine.Name} runs {string.Join(", ", names)} at its next poll.";
    }

    public static void RequireRestorable(Machine machine)
    {
        if (machine.Record.CredentialHash is null)
            throw FleetErrors.NotEnrolled(machine.Name);
        if (machine.Claims?.AllowsRestores != true)
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "fleet.restore-not-allowed",
                $"Machine {machine.Name} does not allow restores by the server.",
                "Run the restore command on the machine, or allow restores in its local configuration."
            );
        }

        if (machine.Record.Restore is not null)
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "fleet.restore-pending",
                $"Machine {machine.Name} has not started its previous restore yet.",
                $"Wait for its next poll, or run 'holdfast fleet cancel {machine.Name} restore'."
            );
        }
    }

    public string RequestRestore(Machine machine, FleetRestoreRequest request)
    {
        lock (machine.Sync)
        {
            RequireRestorable(machine);
            machine.Update(record => record with { Restore = request, RestoreRequested = time.GetUtcNow() });
        }

        return $"Machine {machine.Name} restores snapshot {request.Snapshot[..8]} at its next poll, if that is within a day.";
    }

    /// <exception cref="HoldfastException">A value has a control character.</exception>
    public static string LinesOf(FleetRestoreRequest restore) =>
        new MessageWriter()
            .Add("kind", "restore")
            .Add("snapshot", restore.Snapshot)
            .Add("target", restore.Target)
            .AddAll("path", restore.Paths ?? [])
            .Add("ownership-by-name", restore.OwnershipByName is { } byName ? (byName ? "on" : "off") : null)
            .Add("replace-source", restore.ReplaceSource ? "on" : null)
            .ToString();

    private static string NewRunId() => RandomNumberGenerator.GetHexString(16, lowercase: true);

    // The name spreads the jitter over the machines.
    private static JobSpec SpecOf(Machine machine, ScheduledJob job) =>
        job.Backup.Jitter == TimeSpan.Zero ? job.Backup : job.Backup with { Name = new(machine.Name) };

    // An interrupted run raises no alert, but a service that its pre-command stopped may still be down.
    private RunOutcome JudgeUnreported(Machine machine, OpenRun run)
    {
        const string Reason = "The machine polled again without reporting a result.";
        return catalog.For(machine).Any(job => job.Name == run.Job && job.Job.Schedule.ContainsKey("post-command"))
            ? new(FleetRunState.Failed, $"{Reason} The post-command may not have run; check the machine's services.")
            : new(FleetRunState.Interrupted, Reason);
    }

    private void End(Machine machine, OpenRun open, RunOutcome outcome, string output)
    {
        var run = new FleetRun(
            open.Id,
            open.Job ?? RestoreJob,
            outcome.State,
            open.IsCancelled && outcome.State != FleetRunState.Completed
                ? $"An administrator cancelled the run. {outcome.Reason}"
                : outcome.Reason,
            open.Started,
            time.GetUtcNow(),
            outcome.Snapshot,
            outcome.Bytes ?? machine.Progress.Done,
            outcome.Bytes ?? machine.Progress.Total,
            outcome.ChangedFiles
        );
        machine.AddRun(run, machine.Record.RunNote is { } note ? $"{note}\n{output}" : output);
        machine.Update(record =>
            record with
            {
                Run = null,
                RunNote = null,
                LastRestore = open.Job is null ? run : record.LastRestore,
                Jobs = open.Job is { } job
                    ? record.Jobs.SetItem(job, RunPlanner.End(ProgressOf(record, job), run, open.IsCancelled))
                    : record.Jobs,
            }
        );
        machine.Progress = default;
    }
}
