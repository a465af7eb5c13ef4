using System.Security.Cryptography;
using System.Text;
using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts;
using Holdfast.Contracts.Databases;
using Holdfast.Contracts.Logs;
using Holdfast.Contracts.Nodes;
using Holdfast.DisasterRecovery.Rebuilds;
using Holdfast.DisasterRecovery.Storage;

namespace Holdfast.DisasterRecovery;

/// <summary>Runs jobs within a step, and waits for them.</summary>
/// <param name="role">The role that they run with. If it fails or is stopped, the wait ends with an error.</param>
internal sealed class JobRuns(DisasterRecoveryContext context, ClusterRoles roles, string? role)
{
    /// <summary>Eight characters that stand for a text in the name of a job.</summary>
    public static string Digest(string text) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)), 0, 4);

    /// <summary>Declares a job and runs it, unless its ledger shows that it has completed.</summary>
    /// <param name="hint">What to do if it does not complete.</param>
    /// <returns>Null if the administrator has stopped the job.</returns>
    /// <exception cref="HoldfastException"><c>recover.blocked</c> if it does not complete.</exception>
    public async Task<RunInfo?> RunOnceAsync(DeclaredJob job, string? hint, CancellationToken stop)
    {
        await Retry.WhileAsync(
            context,
            Retry.OutageLimit,
            error => error.Code == "role.being-deleted",
            () => roles.ApplyAsync(job.Yaml, dryRun: false, stop),
            stop
        );
        var state = await ReadAsync(job.Name, stop);
        if (state.Status == JobStatus.Disabled)
            return null;

        var run = (state.Last?.Status == RunStatus.Completed ? state.Last : state.Present)?.Id
            ?? (await roles.Api.CallAsync(JobApi.Run.At(job.Name), stop)).Run;
        for (var shown = state.Reason; state.Last?.Id != run; state = await ReadAsync(job.Name, stop))
        {
            if (state.Status == JobStatus.Disabled)
                throw Stopped(job, hint);
            if (state.Reason != shown)
                context.Say($"  {job.Name}: {shown = state.Reason}");
            await PauseAsync(stop);
        }

        // The log has the restore's warnings.
        var log = await roles.Api.CallAsync(LogApi.OfJob.At(job.Name).With("run", run), stop);
        foreach (var line in log.Lines.Select(line => line.Text).Concat(log.Missing.Select(gap => gap.Reason)))
            context.Say($"  {line}");
        if (state.Last.Status != RunStatus.Completed)
            throw new HoldfastException(
                ErrorKind.Conflict,
                "recover.blocked",
                $"Job {job.Name} did not complete: {state.Last.Reason.TrimEnd('.')}.",
                hint
            );
        if (log.Lines.Count == 0)
            context.Say($"  {state.Last.Reason}");
        return state.Last;
    }

    /// <summary>Runs a job that cannot be skipped.</summary>
    public async Task<RunInfo> RunAsync(DeclaredJob job, string? hint, CancellationToken stop) =>
        await RunOnceAsync(job, hint, stop) ?? throw Stopped(job, hint);

    /// <summary>Runs a job that may safely run again, and leaves nothing of it.</summary>
    public async Task RunAndDeleteAsync(DeclaredJob job, CancellationToken stop)
    {
        try
        {
            await RunAsync(job, hint: null, stop);
        }
        finally
        {
            await roles.CallIfPresentAsync(RoleApi.Delete.At(job.Name), CancellationToken.None);
        }
    }

    /// <summary>Returns once the jobs are gone, so that their workers no longer write.</summary>
    public async Task DeleteAsync(IReadOnlyCollection<string> jobs, CancellationToken stop)
    {
        foreach (var job in jobs)
            await roles.CallIfPresentAsync(RoleApi.Delete.At(job), stop);
        await Retry.WhileAsync(
            context,
            Retry.OutageLimit,
            error => error.Code == "role.being-deleted",
            RequireGoneAsync,
            stop
        );

        async Task RequireGoneAsync()
        {
            if (
                (await roles.Api.CallAsync(JobApi.List, stop)).FirstOrDefault(job => jobs.Contains(job.Name)) is
                { } left
            )
                throw new HoldfastException(
                    ErrorKind.Conflict,
                    "role.being-deleted",
                    $"Job {left.Name} is still being deleted.",
                    $"See 'holdfast role explain {left.Name}'."
                );
        }
    }

    /// <summary>What a database's restore job has reached; null unless it has completed.</summary>
    public async Task<ReachedPoint?> FindPointAsync(DeclaredJob restore, CancellationToken stop) =>
        (await roles.Api.CallAsync(JobApi.List, stop)).FirstOrDefault(job => job.Name == restore.Name)?.Last
            is { Status: RunStatus.Completed } run
            ? ReachedPoint.Of(run.Figures)
            : null;

    /// <summary>Runs one of the cluster's own jobs now, without waiting for its retries.</summary>
    /// <returns>Why it did not complete; null if it did.</returns>
    public async Task<string?> TryRunAsync(string job, CancellationToken stop)
    {
        await CancelRetryAsync(job, stop);
        var asked = await roles.Api.RunFreshAsync(job, stop);
        return asked.Warning ?? await AwaitAsync(job, run => run.Id == asked.Run, stop);
    }

    /// <summary>Waits for a run that <paramref name="start"/> asks for, but not for its retries.</summary>
    /// <returns>Why it did not complete; null if it did.</returns>
    public async Task<string?> TryRunAsync(string job, Func<Task> start, CancellationToken stop)
    {
        await CancelRetryAsync(job, stop);
        var earlier = (await roles.Api.CallAsync(JobApi.Get.At(job), stop)).Runs.Select(run => run.Id).ToHashSet();
        await start();
        return await AwaitAsync(job, run => !earlier.Contains(run.Id), stop);
    }

    private static HoldfastException Stopped(DeclaredJob job, string? hint) =>
        new(ErrorKind.Conflict, "recover.blocked", $"Job {job.Name} was stopped before it completed.", hint);

    // A run that failed while the server stopped would hold up the next one for its whole delay.
    private async Task CancelRetryAsync(string job, CancellationToken stop)
    {
        try
        {
            if ((await ReadAsync(job, stop)).Present?.Status == RunStatus.Retrying)
                await roles.Api.CallAsync(JobApi.Cancel.At(job), stop);
        }
        catch (HoldfastException error) when (error.Code == "job.refused")
        {
            // It has ended meanwhile.
        }
    }

    private async Task<string?> AwaitAsync(string job, Func<RunInfo, bool> isWanted, CancellationToken stop)
    {
        for (var active = context.Time.GetTimestamp(); ; await PauseAsync(stop))
        {
            var detail = await roles.Api.CallAsync(JobApi.Get.At(job), stop);
            if (
                detail.Runs.LastOrDefault(isWanted) is
                { Status: not (RunStatus.Queued or RunStatus.Running or RunStatus.Resuming) } run
            )
                return run.Status == RunStatus.Completed ? null : run.Reason;
            if (detail.Job.Status is JobStatus.Running or JobStatus.Resuming)
                active = context.Time.GetTimestamp();
            else if (
                detail.Job.Status is JobStatus.Paused or JobStatus.Disabled
                || context.Time.GetElapsedTime(active) > Retry.OutageLimit
            )
                return detail.Job.Reason;
        }
    }

    private async Task<JobInfo> ReadAsync(string job, CancellationToken stop) =>
        (await roles.Api.CallAsync(JobApi.Get.At(job), stop)).Job;

    private async Task PauseAsync(CancellationToken stop)
    {
        if (role is not null)
        {
            var summary = RoleWatch.RequireNotFailed((await roles.Api.CallAsync(RoleApi.Get.At(role), stop)).Summary);
            if (RoleWatch.Overruled(summary, DesiredState.Online) is { } stopped)
                throw stopped;
        }

        await Task.Delay(RoleWatch.Interval, context.Time, stop);
    }
}
