using Holdfast.Cluster.Jobs;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Policies;
using Holdfast.Contracts.Status;

namespace Holdfast.Management.Api;

/// <summary>What the overview reports about jobs.</summary>
internal static class JobAttention
{
    private const int MostListed = 3;

    public static Dictionary<string, int> Count(IReadOnlyList<JobInfo> jobs, DateTimeOffset now) =>
        new()
        {
            ["running"] = jobs.Count(job => job.State is JobState.Running),
            ["retrying"] = jobs.Count(job => job.Status is JobStatus.Retrying),
            ["blocked"] = jobs.Count(job => job.Status is JobStatus.Blocked),
            ["paused"] = jobs.Count(job => job.Status is JobStatus.Paused or JobStatus.Disabled),
            ["failed24h"] = jobs.Count(job =>
                job.Last is { State: JobState.Failed } last && last.Ended >= now.AddDays(-1)
            ),
            ["incomplete"] = jobs.Count(job => job.Last is { Status: RunStatus.Incomplete, State: JobState.Completed }),
        };

    /// <summary>Jobs that make no progress. They raise no alert until a run fails or is missed.</summary>
    public static IEnumerable<Need> Needs(IReadOnlyList<JobInfo> jobs) =>
        [.. Needs(jobs, JobStatus.Retrying, "failed and will retry"), .. Needs(jobs, JobStatus.Blocked, "cannot run")];

    private static IEnumerable<Need> Needs(IReadOnlyList<JobInfo> all, JobStatus status, string problem)
    {
        var jobs = all.Where(job => job.Status == status).ToList();
        if (jobs.Count <= MostListed)
            return jobs.Select(job => new Need(
                "warning",
                $"Job {DisplayNames.InSentence(job)} {problem}: {job.Reason.TrimEnd('.')}.",
                null,
                $"/jobs/{job.Name}"
            ));

        var names = string.Join(", ", jobs.Take(MostListed).Select(job => DisplayNames.InSentence(job)));
        var sentence = $"{jobs.Count} jobs {problem}: {names} and {jobs.Count - MostListed} more.";
        return [new Need("warning", sentence, null, $"/jobs?now={status.ToString().ToLowerInvariant()}")];
    }
}
