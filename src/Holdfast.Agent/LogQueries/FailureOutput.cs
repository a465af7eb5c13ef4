using Holdfast.Agent.Features;
using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Naming;
using Holdfast.Contracts.Logs;
using Holdfast.Contracts.Nodes;
using Microsoft.AspNetCore.Http;

namespace Holdfast.Agent.LogQueries;

/// <summary>Adds the last lines of output to the failures in a response.</summary>
internal sealed class FailureOutput(ClusterLogs logs, TimeProvider time)
{
    private const int Lines = 10;
    private const int MaxFailures = 10;
    private const string Failed = "failed";
    private static readonly TimeSpan Recently = TimeSpan.FromMinutes(10);

    public async Task<IReadOnlyList<RoleSummary>> AddAsync(IReadOnlyList<RoleSummary> roles, HttpContext http)
    {
        if (!IsRequested(http))
            return roles;
        roles = await AddEachAsync(roles, HasFailed, role => AddAsync(role, http.RequestAborted));
        return await AddEachAsync(roles, MayBeRestarting, role => AddAsync(role, http.RequestAborted));
    }

    public Task<IReadOnlyList<JobInfo>> AddAsync(IReadOnlyList<JobInfo> jobs, HttpContext http) =>
        AddEachAsync(
            jobs,
            job => HasFailed(job.Last) && IsRequested(http),
            async job => job with { Last = await AddAsync(job.Name, job.Last!, http.RequestAborted) }
        );

    public async Task<JobDetail> AddAsync(JobDetail detail, HttpContext http)
    {
        var job = detail.Job;
        var runs = await AddEachAsync(
            detail.Runs,
            run => HasFailed(run) && (IsRequested(http) || run.Id == job.Last?.Id || run.Id == job.Present?.Id),
            run => AddAsync(job.Name, run, http.RequestAborted)
        );
        return detail with { Runs = runs, Job = job with { Last = Find(job.Last), Present = Find(job.Present) } };

        RunInfo? Find(RunInfo? run) => runs.FirstOrDefault(other => other.Id == run?.Id) ?? run;
    }

    public async Task<RoleSummary> AddAsync(RoleSummary role, CancellationToken cancellationToken)
    {
        if (!HasFailed(role) && !MayBeRestarting(role))
            return role;
        var resources = FailedResources(role).ToArray();
        var query = new LogQuery(role.Name, Lines, Sources: resources is [] ? null : resources, OfFailure: true);
        var nodes = await logs.AskAsync(
            query,
            MayBeRestarting(role) ? new NodeName(role.Owner!) : null,
            cancellationToken
        );

        // Of a role that failed on one node after another, the last attempt.
        var latest = nodes.Max(node => node.FailedAt);
        if (MayBeRestarting(role) && !(latest > time.GetUtcNow() - Recently))
            return role;
        var shown = LogExcerpt.Merge([.. nodes.Where(node => node.FailedAt == latest)], query);
        return role with
        {
            LastOutput = new(shown.Lines, [.. nodes.SelectMany(node => node.Missing)], shown.Truncated),
        };
    }

    private static bool IsRequested(HttpContext http) => Booleans.Parse(http.Query("output")) is true;

    private static bool HasFailed(RunInfo? run) =>
        run is { Node: not null, Status: RunStatus.Failed or RunStatus.Incomplete or RunStatus.Retrying };

    private static bool HasFailed(RoleSummary role) =>
        role.State == Failed || PartsOf(role).Any(part => part.State == Failed) || FailedResources(role).Any();

    // A resource that keeps failing spends most of its time waiting for the next start.
    private static bool MayBeRestarting(RoleSummary role) =>
        role is { State: "starting", Owner: not null } && !HasFailed(role);

    private static IReadOnlyList<InstanceSummary> PartsOf(RoleSummary role) => role.Instances ?? role.Members ?? [];

    private static IEnumerable<string> FailedResources(RoleSummary role) =>
        from resource in role.Resources.Concat(PartsOf(role).SelectMany(part => part.Resources))
        where resource.State == Failed
        select resource.Name;

    private static async Task<IReadOnlyList<T>> AddEachAsync<T>(
        IReadOnlyList<T> items,
        Func<T, bool> hasFailed,
        Func<T, Task<T>> add
    )
    {
        var left = MaxFailures;
        return await Task.WhenAll(
            items.Select(item => hasFailed(item) && left-- > 0 ? add(item) : Task.FromResult(item))
        );
    }

    private async Task<RunInfo> AddAsync(string job, RunInfo run, CancellationToken cancellationToken)
    {
        // The bound only ends the search. Its margin covers whole-second stamps and another node's clock.
        var query = new LogQuery(job, Lines, Since: run.Started?.AddMinutes(-1), Run: run.Id, OfFailure: true);
        var output = await logs.AskNodeAsync(new NodeName(run.Node!), query, cancellationToken);
        return run with { LastOutput = new LogPage(output.Lines, output.Missing, output.Truncated) };
    }
}
