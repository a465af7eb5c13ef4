using Holdfast.Cluster.Jobs;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Policies;

namespace Holdfast.Management.Policies;

/// <summary>Derives the status of a policy from its vaults and jobs. Pure.</summary>
internal static class PolicyStatusRules
{
    /// <param name="jobs">The policy's jobs. The last run of each must be one that was not skipped or cancelled.</param>
    /// <param name="problems">Why the policy could not be applied now.</param>
    public static PolicyStatusInfo Of(
        Policy policy,
        IReadOnlyList<(string Vault, string Reason)> unreachable,
        IEnumerable<JobInfo> jobs,
        IReadOnlyList<PolicyProblem> problems
    )
    {
        if (policy.Suspended)
            return new(policy.Name, PolicyStatus.Suspended);

        // A copy that is away must not hide why the backups themselves fail.
        var status = OfJobs(policy, jobs, problems);
        var reasons = unreachable.Select(one => $"Vault {one.Vault} is unreachable. {one.Reason}");
        if (unreachable.Count == 0)
            return status;
        var isOnlyCopies = unreachable.All(one => policy.CopyTo(one.Vault) is not null) && status.Job is not null;
        return new(
            policy.Name,
            PolicyStatus.Unreachable,
            string.Join(' ', isOnlyCopies ? reasons.Append(status.Reason) : reasons)
        );
    }

    private static PolicyStatusInfo OfJobs(
        Policy policy,
        IEnumerable<JobInfo> jobs,
        IReadOnlyList<PolicyProblem> problems
    )
    {
        var affected = jobs.Select(job => OfJob(policy.Name, job)).OfType<PolicyStatusInfo>().ToList();
        if (affected.MinBy(job => job.Status) is { } worst)
        {
            var copy = jobs.Where(job => job is { Kind: "copy", Last.State: JobState.Failed } && job.Name != worst.Job)
                .Select(job => $" {OfJob(policy.Name, job)!.Reason}")
                .FirstOrDefault();
            var rest = affected.Count - (copy is null ? 1 : 2);
            var others = rest > 0 ? $" Also affected: {Plural.Of(rest, "other job")}." : "";
            return worst with { Reason = worst.Reason + copy + others };
        }

        var isNew = jobs.Any(job => PolicyNames.IsBackupKind(job.Kind) && job.Last is null);
        return problems is [var first, ..]
            ? new(policy.Name, PolicyStatus.Unknown, $"The policy is not valid now: {PolicyText.AsWritten(first)}")
            : new(policy.Name, PolicyStatus.Active, isNew ? "Not every backup job has run yet." : null);
    }

    /// <summary>Adds the changes to its jobs that wait for confirmation.</summary>
    public static PolicyStatusInfo WithUnconfirmed(PolicyStatusInfo status, JobReconciliation changes)
    {
        if (changes.Unconfirmed is not [_, ..] jobs)
            return status;
        if (changes.Misdirected is [var job, ..] && status.Status > PolicyStatus.Blocked)
            status = status with { Status = PolicyStatus.Blocked, Reason = DescribeMisdirected(job), Job = job };
        var reason = $"{status.Reason} {DescribeUnconfirmed(status.Policy, jobs)}".TrimStart();
        return status with { Reason = reason, Unconfirmed = jobs };
    }

    public static string DescribeMisdirected(string job) => $"Job {job} does not back up to the policy's vault.";

    public static string DescribeUnconfirmed(string policy, IReadOnlyList<string> jobs) =>
        $"Job {jobs[0]}{(jobs.Count == 1 ? " differs" : $" and {jobs.Count - 1} more differ")} from policy {policy}. "
        + $"Review that with 'holdfast policy confirm {policy} --dry-run'.";

    private static PolicyStatusInfo? OfJob(string policy, JobInfo job)
    {
        return job switch
        {
            { Last: { State: JobState.Failed } last } => Info(PolicyStatus.Failed, $"failed: {last.Reason}"),
            { Status: JobStatus.Blocked } => Info(PolicyStatus.Blocked, $"cannot run: {job.Reason}"),
            { Status: JobStatus.Retrying } => Info(PolicyStatus.Retrying, $"failed and will retry: {job.Reason}"),
            { Status: JobStatus.Paused } => Info(PolicyStatus.Paused, "is paused"),
            { Status: JobStatus.Disabled } => Info(PolicyStatus.Paused, "is disabled"),
            { Last: { State: JobState.Missed } last } => Info(PolicyStatus.Missed, $"missed a run: {last.Reason}"),
            { Last.Status: RunStatus.Incomplete } => Info(PolicyStatus.Incomplete, "saved an incomplete snapshot"),
            _ => null,
        };

        PolicyStatusInfo Info(PolicyStatus status, string what) =>
            new(policy, status, $"Job {DisplayNames.InSentence(job)} {what.TrimEnd('.')}.", job.Name);
    }
}
