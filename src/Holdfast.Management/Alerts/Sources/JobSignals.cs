using System.Collections.Immutable;
using Holdfast.Cluster.Jobs;
using Holdfast.Contracts.Alerts;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Policies;

namespace Holdfast.Management.Alerts.Sources;

/// <summary>What the ledgers have to say: source <see cref="Source"/>.</summary>
public static class JobSignals
{
    /// <summary>The name of the source.</summary>
    public const string Source = "jobs";

    /// <summary>Jobs whose last run failed or was missed. What was skipped or merged says nothing about either.</summary>
    public static ImmutableArray<AlertSignal> Of(IReadOnlyList<JobFacts> jobs)
    {
        var signals = ImmutableArray.CreateBuilder<AlertSignal>();
        var restores = jobs.Where(job => job.OneTimeRestore is not null).ToList();
        foreach (var job in jobs.Where(job => !RepeatedRestores.IsRepeated(job, restores)))
        {
            var name = DisplayNames.InSentence(job.Name, job.DisplayName);
            if (job.Runs.FirstOrDefault(run => run.State is JobState.Completed or JobState.Failed) is { State: JobState.Failed } failed)
            {
                signals.Add(Signal(job, AlertTrigger.JobFailed, $"Job {name} failed{(failed.Node is { } node ? $" on {node}" : "")}.", failed.Reason,
                    job.OneTimeRestore is not null
                        ? $"Fix the cause and restore again. To give up instead, run 'holdfast role delete {job.Name}'."
                        : $"Check 'holdfast job show {job.Name}' and the job's log, fix the cause, "
                            + $"then run 'holdfast job run {job.Name}'."));
            }

            // Raised as a job failure, so that rule sets that are already saved report it too.
            if (job.Runs.FirstOrDefault(run => run.State is JobState.Completed or JobState.Failed) is { State: JobState.Completed } last
                && last.Figures.ContainsKey(DatabaseJob.ArchiveFailingFigure))
            {
                signals.Add(Signal(job, AlertTrigger.JobFailed, $"Job {name} found that WAL archiving is failing.", last.Reason,
                    $"Check archive_command and the PostgreSQL log, then run 'holdfast job run {job.Name}'."));
            }

            if (job.Runs.FirstOrDefault(run => run.State is JobState.Completed or JobState.Failed) is { Status: RunStatus.Incomplete, State: JobState.Completed } incomplete)
            {
                signals.Add(incomplete.Figures.ContainsKey(RunFigures.Partial)
                    ? Signal(job, AlertTrigger.JobFailed, $"Job {name} is incomplete.", incomplete.Reason, "The job's log names what is missing.")
                    : Signal(job, AlertTrigger.JobFailed, $"Job {name} saved an incomplete snapshot.", incomplete.Reason,
                        $"The job's log names the files. Make them readable or exclude them, then run 'holdfast job run {job.Name}'."));
            }

            // It has its own subject, because it stays open for long and must not hide a new failure of the job.
            if (job.Runs.FirstOrDefault(run => run.State is JobState.Completed) is { } archived && archived.Figures.ContainsKey(DatabaseJob.ClosedGapsFigure))
            {
                var gap = Signal(job, AlertTrigger.JobFailed, $"Job {name} found a gap in the log before the newest base backup.", archived.Reason,
                    "New commits are protected. 'holdfast database list' names the gap. This alert closes when retention removes the base backups before it.");
                signals.Add(gap with { Subject = $"wal-gap:{job.Name}", Related = [gap.Subject, .. gap.Related] });
            }

            // The service that the pre-command stopped may be down, so this does not wait for the run's retries.
            if (job.Runs.FirstOrDefault(run => HasFailedPostCommand(run) || run.State is JobState.Completed) is { } hook
                && HasFailedPostCommand(hook))
            {
                var post = Signal(job, AlertTrigger.JobFailed, $"The post-command of job {name} failed.",
                    hook.Reason,
                    $"Check what the pre-command stopped, fix the cause, then run 'holdfast job run {job.Name}'.");
                var subject = $"post-command:{job.Name}";
                signals.Add(post with { Subject = subject, Related = [post.Subject, .. post.Related] });
            }

            if (job.Runs.FirstOrDefault(run => run.State is JobState.Completed) is { } check
                && check.Figures.GetValueOrDefault(CheckJob.HealedFigure) > 0)
            {
                var healed = Signal(job, AlertTrigger.JobFailed, $"Job {name} healed damage in its vault.",
                    check.Reason, "Find out why the storage lost data. This alert closes after the next clean check.");
                var subject = $"healed:{job.Name}";
                signals.Add(healed with { Subject = subject, Related = [healed.Subject, .. healed.Related] });
            }

            if (job.IsStopped)
                continue; // No run is expected, and none could close the alert. Coverage reports the backup's age.

            // A run that somebody did later makes up for one that nobody could start.
            if (job.Runs.FirstOrDefault(run => run.State is JobState.Completed or JobState.Failed or JobState.Missed) is { State: JobState.Missed } missed)
            {
                signals.Add(Signal(job, AlertTrigger.JobMissed, $"Job {name} missed the run scheduled for {missed.Due.UtcDateTime:yyyy-MM-dd HH:mm} UTC.", missed.Reason,
                    $"Run 'holdfast role explain {job.Name}' to see why it did not start, and 'holdfast job run {job.Name}' to run it now."));
            }
        }

        return signals.ToImmutable();
    }

    private static bool HasFailedPostCommand(RunInfo run) => run.Figures.ContainsKey(RunFigures.PostCommandFailed);

    private static AlertSignal Signal(JobFacts job, AlertTrigger trigger, string sentence, string because, string hint) => new()
    {
        Trigger = trigger, Subject = $"job:{job.Name}", Related = [$"role:{job.Name}", .. job.Policy is { } policy ? (string[])[$"policy:{policy}"] : [], .. job.Thing is { } thing ? (string[])[$"thing:{thing}"] : []],
        Sentence = sentence, Because = because, Hint = hint, Channels = job.Channels,
    };
}

/// <summary>What is known of a job.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Policy">The policy that made it; null when a person did.</param>
/// <param name="Thing">The key of the thing that it is about.</param>
/// <param name="Channels">The channels that its policy names.</param>
/// <param name="Runs">Its runs, newest first.</param>
public sealed record JobFacts(string Name, string? Policy, string? Thing, ImmutableArray<string> Channels, IReadOnlyList<RunInfo> Runs,
    string? DisplayName = null, bool IsStopped = false, RestoreJob? OneTimeRestore = null);
