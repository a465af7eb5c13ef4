using System.Text;
using Holdfast.Cluster.Jobs;
using Holdfast.Contracts.Nodes;
using static Holdfast.Management.Api.MetricsText;

namespace Holdfast.Management.Jobs;

/// <summary>The Prometheus metrics of each job's last run. The label job belongs to Prometheus.</summary>
internal static class JobMetrics
{
    public static void Write(StringBuilder text, IEnumerable<JobRuns> jobs)
    {
        // A skipped run must not hide the failure before it.
        var runs = (
            from detail in jobs
            from run in detail
                .Runs.Where(run => run.State is JobState.Completed or JobState.Failed or JobState.Missed)
                .Take(1)
            select (Labels: $"name=\"{Label(detail.Job.Name)}\",kind=\"{Label(detail.Job.Kind)}\"", Run: run)
        ).ToList();
        PerJob("success", "Whether a job's last run completed in full.", run =>
            run.Status == RunStatus.Completed ? 1 : 0
        );
        PerJob("duration_seconds", "Duration of a job's last run.", run => run.DurationSeconds);
        PerJob("timestamp_seconds", "End of a job's last run.", run => run.Ended?.ToUnixTimeSeconds());

        void PerJob(string name, string help, Func<RunInfo, double?> value) =>
            Gauge(text, $"holdfast_job_last_run_{name}", help, runs.Select(last => (last.Labels, value(last.Run))));
    }
}
