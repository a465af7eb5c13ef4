using Holdfast.Cluster;
using Holdfast.Contracts;
using Holdfast.Contracts.Nodes;
using Holdfast.Management.Link;
using Microsoft.Extensions.Logging;

namespace Holdfast.Management.Jobs;

/// <summary>Deletes jobs that were wanted once, when they themselves say so (<c>remove-after</c>): else a list of jobs would be one of old restores. Their runs stay in the history.</summary>
internal sealed partial class JobKeeper(
    AgentLink agent, Hosting.ClusterFollower follower, TimeProvider time, ILogger<JobKeeper> logger)
{
    private static readonly TimeSpan Longest = TimeSpan.FromMinutes(10);

    /// <summary>Deletes those that are due, and returns when the next is.</summary>
    public async Task<TimeSpan> RunAsync(CancellationToken cancellationToken)
    {
        var (due, rest) = Judge([.. follower.View?.Jobs.Values.Select(one => one.Job) ?? []], time.GetUtcNow());
        // The view may be outdated, so the agent is asked before anything is deleted.
        return due.Count == 0 ? rest : await DeleteDueAsync(cancellationToken);
    }

    /// <summary>Which of them are due, and how long no other is.</summary>
    internal static (IReadOnlyList<string> Due, TimeSpan Pause) Judge(IReadOnlyList<JobInfo> jobs, DateTimeOffset now)
    {
        var next = jobs.Where(job => job.RemoveAt > now).Min(job => job.RemoveAt) - now;
        return ([.. jobs.Where(job => job.RemoveAt <= now).Select(job => job.Name)], next < Longest ? next.Value : Longest);
    }

    private async Task<TimeSpan> DeleteDueAsync(CancellationToken cancellationToken)
    {
        try
        {
            var (due, rest) = Judge(await agent.CallAsync(JobApi.List, cancellationToken), time.GetUtcNow());
            foreach (var job in due) await agent.CallAsync(RoleApi.Delete.At(job), cancellationToken);
            return rest;
        }
        catch (HoldfastException notNow)
        {
            Log.NotDeleted(logger, notNow.Message);
            return Longest;
        }
    }

    private static partial class Log // Event ids 6420-6439: jobs that were wanted once.
    {
        [LoggerMessage(6420, LogLevel.Warning, "Cannot delete expired one-time jobs: {Reason}")]
        public static partial void NotDeleted(ILogger logger, string reason);
    }
}
