using Holdfast.Contracts.Fleet;
using Holdfast.Fleet.Clones;
using Holdfast.Fleet.Jobs;
using Holdfast.Fleet.Machines;
using Holdfast.Fleet.Maintenance;
using Holdfast.Model.Verdicts;

namespace Holdfast.Fleet.Admin;

/// <summary>Describes the fleet from memory, without reading any machine's files.</summary>
internal sealed class StatusReport(FleetServices fleet)
{
    private static readonly TimeSpan RestoreShown = TimeSpan.FromDays(1);
    private readonly DateTimeOffset _started = fleet.Options.Time.GetUtcNow();

    public FleetStatus Describe(string url)
    {
        var authority = fleet.Authority.State;
        var records = fleet.Jobs.Offsite.Select(one => fleet.RecordsCopies.GetValueOrDefault(one.Location)).ToList();
        return new(
            new(
                url,
                fleet.Jobs.Revision,
                new DriveInfo(fleet.Options.DataDirectory).AvailableFreeSpace,
                authority.Expires,
                authority.Record.Next is null ? null : [.. fleet.Enrollment.AwaitingAuthority().Order()]
            )
            {
                RetentionPausedSince = fleet.Recovery.Record?.Since,
                RecordsCopied = records.Max(copy => copy?.Saved),
                RecordsCopyError = records.Select(copy => copy?.Attempt.Error).OfType<string>().FirstOrDefault(),
            },
            [.. fleet.Machines.All.Select(Describe).OrderBy(machine => machine.Name, StringComparer.Ordinal)]
        );
    }

    public FleetMachineDetail Detail(Machine machine)
    {
        lock (machine.Sync)
        {
            var runs = machine.Damage is null ? machine.ReadRuns() : [];
            var notes =
                from job in fleet.Jobs.For(machine)
                let note = FileDefaults.Of(job.Job, machine.Record.Settings, machine.Claims).Describe()
                where note is not null
                select $"{job.Name}: {note}";
            return new(
                Describe(machine),
                [.. runs.Prepend(Running(machine)).OfType<FleetRun>()],
                Activities: [.. fleet.Activities.List(machine)],
                Notes: [.. notes]
            )
            {
                KeptBySuspicion = SuspectArrivals.IsOpen(machine.Record)
                    ? VaultPruning
                        .Expired(fleet, machine, SuspectArrivals.Accepted(machine.Record))
                        .ExceptBy(VaultPruning.Expired(fleet, machine).Select(one => one.Id), one => one.Id)
                        .Count()
                    : null,
            };
        }
    }

    private static FleetRun? Running(Machine machine) =>
        machine.Record.Run is { } run
            ? new(
                run.Id,
                run.Job ?? RunService.RestoreJob,
                FleetRunState.Running,
                "",
                run.Started,
                BytesDone: machine.Progress.Done,
                BytesTotal: machine.Progress.Total
            )
            : null;

    private static string? Failure(FleetRun? run) =>
        run?.State is FleetRunState.Failed or FleetRunState.Incomplete or FleetRunState.Interrupted
            ? $"{run.Job}: {run.Reason}"
            : null;

    private FleetMachine Describe(Machine machine)
    {
        var (record, claims, now) = (machine.Record, machine.Claims, fleet.Options.Time.GetUtcNow());
        var jobs = fleet.Jobs.For(machine);
        var vault = new VaultReport(fleet, machine);
        var vaultErrors = vault.Errors();
        var failedRestore =
            record.LastRestore is { State: not FleetRunState.Completed } run && now - run.Ended < RestoreShown
                ? run
                : null;
        var clones = CloneGuard.RecentClones(record, now);
        List<string?> errors =
        [
            .. clones.Select(clone => clone.Describe()),
            record.Settings.Vss == false && claims is { Os: "windows", CanDisableVss: false }
                ? "Its script is too old to turn VSS off. Update the script."
                : null,
            .. jobs.Select(job =>
                fleet.Jobs.ObstacleOf(job, machine) is { } obstacle ? $"{job.Name}: {obstacle}"
                : record.IsRevoked ? null
                : Failure(RunService.ProgressOf(record, job.Name).LastRun)
            ),
            .. from job in jobs
            let suspicion = RunService.ProgressOf(record, job.Name).Suspicion
            where suspicion is not null
            select $"{job.Name}: {suspicion}. Retention keeps that snapshot until you accept the change.",
            Failure(failedRestore),
            record.Enrolled is null && record.Token?.Expires <= now ? "The enrollment token has expired." : null,
            .. vaultErrors,
        ];
        return new(
            machine.Name,
            StateOf(machine, now),
            record.Settings,
            claims?.Hostname,
            claims?.Os,
            claims?.Client,
            claims?.Version,
            record.Enrolled,
            machine.LastContact,
            machine.Vault.Bytes,
            [.. jobs.Select(job => Describe(machine, job, now))],
            [.. errors.OfType<string>()],
            vaultErrors,
            failedRestore,
            record.Settings.QuotaBytes ?? fleet.Options.QuotaBytes,
            record.Maintenance.Check?.Time,
            vault.CheckFailed
        )
        {
            LastCopy = vault.LastCopy,
            Clones = clones,
        };
    }

    private FleetJobStatus Describe(Machine machine, ScheduledJob job, DateTimeOffset now)
    {
        var progress = fleet.Runs.CurrentProgress(machine, job);
        return new(
            job.Name,
            job.Job.Policy,
            progress.LastBackup,
            job.Job.RpoSeconds is { } rpo
                ? Verdict.IsWithin(TimeSpan.FromSeconds(rpo), progress.LastBackup, now)
                : null,
            machine.Record.CredentialHash is null ? null : fleet.Runs.NextStart(machine, job, now),
            machine.Record.Run?.Job == job.Name ? Running(machine) : progress.LastRun,
            fleet.Jobs.ObstacleOf(job, machine),
            [
                .. from vault in job.Job.Copies ?? []
                let copy = machine.CopyAt(vault)
                select new FleetCopyStatus(
                    vault.Location,
                    copy.Backups?.ContainsKey(job.Name) == true
                        ? fleet.Runs.IfCurrent(job, copy.Backups[job.Name])
                        : null,
                    copy.LastCopy,
                    copy.Check?.Time,
                    copy.IsDamaged,
                    copy.Copy?.Error ?? copy.Check?.Error
                ),
            ]
        )
        {
            Suspicion = progress.Suspicion,
        };
    }

    private FleetMachineState StateOf(Machine machine, DateTimeOffset now)
    {
        var limit = TimeSpan.FromSeconds(machine.Record.Settings.SilentAfterSeconds ?? 86_400);

        // No machine could make contact while the server was down.
        var couldPoll = now - _started > 2 * fleet.Options.PollInterval;
        return machine.Damage is not null ? FleetMachineState.Damaged
            : machine.Record.IsRevoked ? FleetMachineState.Revoked
            : machine.Record.Enrolled is null ? FleetMachineState.Pending
            : couldPoll && now - machine.LastContact > limit ? FleetMachineState.Silent
            : FleetMachineState.Active;
    }
}
