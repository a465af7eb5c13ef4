using System.Collections.Immutable;
using Holdfast.Contracts.Alerts;
using Holdfast.Contracts.Fleet;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Alerts;
using Holdfast.Management.Compliance;

namespace Holdfast.Management.Fleet;

/// <summary>The problems of the fleet as alert signals. Pure.</summary>
/// <param name="open">The signals of this source's open alerts.</param>
internal sealed class FleetSignals(IReadOnlyList<Policy> policies, IReadOnlyList<AlertSignal> open, DateTimeOffset now)
{
    public const string Source = "fleet";
    public const string Prefix = "fleet:";

    /// <summary>If more machines than this have the same problem, they share one alert.</summary>
    public const int MaxPerTrigger = 10;

    private const string ServerSubject = "fleet-server";
    private const string SummarySubject = "fleet-machines";

    /// <summary>The console page for a subject of this source; null for other subjects.</summary>
    public static string? PageOf(string subject) =>
        subject.StartsWith(Prefix, StringComparison.Ordinal) ? $"/fleet/{subject[Prefix.Length..]}"
        : subject.StartsWith("fleet-", StringComparison.Ordinal) ? "/fleet"
        : null;

    public ImmutableArray<AlertSignal> Of(FleetView fleet)
    {
        // Nothing is known to have ended.
        if (fleet.Error is { } error)
            return [OfServer("is unreachable", error), .. open.Where(signal => signal.Subject != ServerSubject)];
        if (fleet.Server is not { } server)
            return [];

        return
        [
            .. fleet.JobsError is { } refusal
                ? [OfServer("does not have the current jobs", refusal)]
                : (AlertSignal[])[],
            new()
            {
                Trigger = AlertTrigger.CertificateExpiring,
                Subject = "certificate:fleet-authority",
                Sentence = $"The fleet server's CA expires at {Words.Time(server.AuthorityExpires)}.",
                Because = "Machines cannot connect after that.",
                Hint = "Run 'holdfast fleet authority replace' while they still can.",
                Value = (server.AuthorityExpires - now).TotalSeconds,
            },
            .. RecoverySignals(server),
            .. Limited(fleet.Expected.Select(Silent), "are silent"),
            .. Limited(fleet.Expected.Select(RpoMissed), "miss their RPO"),
            .. Limited(fleet.Expected.Select(FailedRun), "had a failed or incomplete backup"),
            .. Limited(fleet.Expected.Select(FailedRestore), "had a failed or incomplete restore"),
            .. Limited(
                fleet.Machines.Select(machine => Cloned(machine) ?? Suspect(machine) ?? VaultProblem(machine)),
                "have a problem with their vault, a suspect change or a clone"
            ),
        ];
    }

    // No machine takes over the alert of one that recovers, or a slow recovery would notify about every machine.
    private List<AlertSignal> Limited(IEnumerable<AlertSignal?> candidates, string problem)
    {
        var signals = candidates.OfType<AlertSignal>().ToList();
        if (signals.Count <= MaxPerTrigger)
            return signals;

        var summaries =
            from signal in signals
            group signal by string.Join('+', signal.Channels) into same
            select new AlertSignal
            {
                Trigger = same.First().Trigger,
                Subject = same.Key.Length == 0 ? SummarySubject : $"{SummarySubject}:{same.Key}",
                Sentence = $"{signals.Count} fleet machines {problem}.",
                Because = $"This affects {MachineNames.Of([.. same.Select(one => one.Subject[Prefix.Length..])])}.",
                Hint = "List them with 'holdfast fleet list'.",
                Channels = same.First().Channels,
            };
        return [.. signals.Where(signal => FindOpen(signal.Trigger, signal.Subject) is not null), .. summaries];
    }

    private AlertSignal? FindOpen(AlertTrigger trigger, string subject) =>
        open.FirstOrDefault(signal => signal.Trigger == trigger && signal.Subject == subject);

    private IEnumerable<AlertSignal> RecoverySignals(FleetServerInfo server)
    {
        if (server.RecordsCopyError is { } error)
        {
            yield return OfServer("cannot copy its records off site", error) with
            {
                Trigger = AlertTrigger.FleetVaultProblem,
                Subject = "fleet-records",
                Hint = "Fix the off-site vault. A lost fleet server is recovered from those records.",
            };
        }

        if (server.RetentionPausedSince is { } since && now - since > TimeSpan.FromDays(7))
        {
            yield return OfServer("still has its retention paused", $"It was recovered at {Words.Time(since)}.") with
            {
                Trigger = AlertTrigger.FleetVaultProblem,
                Subject = "fleet-retention",
                Hint = "Run 'holdfast fleet complete-recovery', or its disk will fill.",
            };
        }
    }

    private static AlertSignal OfServer(string problem, string cause) =>
        new()
        {
            Trigger = AlertTrigger.FleetServerProblem,
            Subject = ServerSubject,
            Sentence = $"The fleet server {problem}.",
            Because = cause,
            Hint = "Check its role with 'holdfast cluster status'.",
        };

    private AlertSignal? Silent(FleetMachine machine) =>
        machine.State != FleetMachineState.Silent
            ? StillSilent(machine)
            : Signal(
                machine,
                machine.Jobs,
                AlertTrigger.FleetMachineSilent,
                "is silent",
                machine.LastContact is { } contact
                    ? $"Its last contact was at {Words.Time(contact)}."
                    : "It made no contact.",
                "Check that it is on and reaches the fleet server. If it is retired, revoke it."
            );

    // A server that has just started calls no machine silent, which must not close their alerts.
    private AlertSignal? StillSilent(FleetMachine machine) =>
        (now - machine.LastContact)?.TotalSeconds > (machine.Settings.SilentAfterSeconds ?? TimeSpan.SecondsPerDay)
            ? FindOpen(AlertTrigger.FleetMachineSilent, Prefix + machine.Name)
            : null;

    // A new machine has one RPO for its first backup. Until then it is a coverage gap.
    private bool IsNew(FleetMachine machine, FleetJobStatus job) =>
        job.LastBackup is null
        && (
            machine.Enrolled is null
            || now - machine.Enrolled < policies.FirstOrDefault(policy => policy.Name == job.Policy)?.Rpo
        );

    private AlertSignal? RpoMissed(FleetMachine machine) =>
        machine.Jobs.Where(job => job.RpoMet == false && !IsNew(machine, job)).ToList() is [var first, ..] missed
            ? Signal(
                machine,
                missed,
                AlertTrigger.RpoBroken,
                "misses its RPO",
                first.LastBackup is { } last
                    ? $"The last backup of job {first.Job} began at {Words.Time(last)}."
                    : $"Job {first.Job} has no complete backup.",
                $"See its runs with 'holdfast fleet show {machine.Name}'."
            )
            : null;

    private AlertSignal? FailedRun(FleetMachine machine)
    {
        var failed = machine.Jobs.Where(HasFailed).OrderBy(job => job.LastRun!.State != FleetRunState.Failed).ToList();
        if (failed is not [{ LastRun: { } run }, ..])
        {
            // The start of the next run does not close the alert; only its success does.
            var isUndecided = machine.Jobs.Any(job =>
                job.LastRun?.State is FleetRunState.Running or FleetRunState.Interrupted
            );
            return isUndecided ? FindOpen(AlertTrigger.JobFailed, Prefix + machine.Name) : null;
        }

        return Signal(
            machine,
            failed,
            AlertTrigger.JobFailed,
            run.State == FleetRunState.Failed ? "failed to back up" : "saved an incomplete backup",
            string.Join(' ', failed.Take(MaxPerTrigger).Select(job => $"Job {job.Job}: {job.LastRun!.Reason}")),
            $"See its runs with 'holdfast fleet show {machine.Name}'."
        );
    }

    private static bool HasFailed(FleetJobStatus job) =>
        job.LastRun?.State is FleetRunState.Failed or FleetRunState.Incomplete;

    private AlertSignal? FailedRestore(FleetMachine machine) =>
        machine.FailedRestore is { } run
            ? Signal(
                machine,
                machine.Jobs,
                AlertTrigger.FleetRestoreFailed,
                "did not complete a restore",
                run.Reason,
                $"See its runs with 'holdfast fleet show {machine.Name}'."
            )
            : null;

    // It shares the trigger of the vault's errors, so that existing alert rules cover it.
    private AlertSignal? Cloned(FleetMachine machine) =>
        machine.Clones is [var clone, ..]
            ? Signal(
                machine,
                machine.Jobs,
                AlertTrigger.FleetVaultProblem,
                "shares its credential with a clone",
                string.Join(' ', machine.Clones.Select(one => one.Describe()).Concat(machine.VaultErrors ?? [])),
                "Enroll the clone under its own name. "
                    + $"If it is the real machine, run 'holdfast fleet accept {machine.Name} {clone.Id}'."
            )
            : null;

    private AlertSignal? Suspect(FleetMachine machine) =>
        machine.Jobs.Where(job => job.Suspicion is not null).ToList() is [var first, ..] jobs
            ? Signal(
                machine,
                jobs,
                AlertTrigger.FleetVaultProblem,
                "has changed as if it had been encrypted",
                string.Join(' ', (machine.VaultErrors ?? []).Prepend($"In job {first.Job}, {first.Suspicion}.")),
                $"Check its files. If they are sound, run 'holdfast fleet accept-change {machine.Name}'."
            )
            : null;

    private AlertSignal? VaultProblem(FleetMachine machine) =>
        machine.VaultErrors is [_, ..] errors
            ? Signal(
                machine,
                machine.Jobs,
                AlertTrigger.FleetVaultProblem,
                "has a problem with its vault",
                string.Join(' ', errors),
                $"See 'holdfast fleet show {machine.Name}'."
            )
            : null;

    // The cause can quote the machine, so it stays out of the sentence, which becomes a mail's subject.
    private AlertSignal Signal(
        FleetMachine machine,
        IEnumerable<FleetJobStatus> jobs,
        AlertTrigger trigger,
        string problem,
        string cause,
        string hint
    )
    {
        var affected = policies.Where(policy => jobs.Any(job => job.Policy == policy.Name)).ToList();
        return new()
        {
            Trigger = trigger,
            Subject = Prefix + machine.Name,
            Related = [.. affected.Select(policy => $"policy:{policy.Name}")],
            Sentence = $"Fleet machine {machine.Name} {problem}.",
            Because = string.Concat(cause.Select(letter => char.IsControl(letter) ? ' ' : letter)),
            Hint = hint,
            Channels =
            [
                .. affected.SelectMany(policy => policy.AlertChannels).Distinct().Order(StringComparer.Ordinal),
            ],
        };
    }
}
