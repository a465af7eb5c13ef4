using Holdfast.Cluster;
using Holdfast.Contracts;
using Holdfast.Contracts.Nodes;
using Holdfast.Management.Link;
using Microsoft.Extensions.Logging;

namespace Holdfast.Management.Jobs;

/// <summary>Deletes jobs that were wanted once, when they themselves say so (<c>remove-after</c>): else a list of jobs would be one of old restores. Their runs stay in the history.</summary>
internal sealed partial class JobKeeper(AgentLink agent, TimeProvider time, ILogger<JobKeeper> logger)
{
    private static readonly TimeSpan Longest = TimeSpan.FromMinutes(10);
    private TaskCompletionSource _over = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Says that a run is over: its job may be due earlier than any that was known.</summary>
    public void Tell() => Interlocked.Exchange(ref _over, new(TaskCreationOptions.RunContinuationsAsynchronously)).TrySetResult();

    /// <summary>Keeps until cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            var over = Volatile.Read(ref _over).Task; // Before the look: what ends meanwhile is looked at again.
            var rest = await DeleteDueAsync(cancellationToken);
            using var ended = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            await Task.WhenAny(Task.Delay(rest, time, ended.Token), over.WaitAsync(ended.Token));
            await ended.CancelAsync();
            cancellationToken.ThrowIfCancellationRequested();
        }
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
