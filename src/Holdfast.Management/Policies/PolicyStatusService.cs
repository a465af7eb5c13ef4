using Holdfast.Cluster.Jobs;
using Holdfast.Contracts;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Coverage;
using Holdfast.Management.Fleet;
using Holdfast.Management.Link;
using Holdfast.Management.Vaults;

namespace Holdfast.Management.Policies;

/// <summary>Gathers the inputs of <see cref="PolicyStatusRules"/>.</summary>
internal sealed class PolicyStatusService(
    AgentLink agent,
    PolicyDesk policies,
    VaultWatch vaults,
    FleetLink fleet,
    CoverageWatch coverage,
    TimeProvider time
)
{
    public async Task<IReadOnlyList<PolicyStatusInfo>> ListAsync(CancellationToken cancellationToken)
    {
        var all = await agent.CallAsync(JobApi.List, cancellationToken);
        var byPolicy = all.ToLookup(job => policies.OriginOf(job.Name)?.Policy);
        var machines = policies.All.Any(policy => policy.Fleet is not null)
            ? await fleet.SyncAsync(cancellationToken)
            : FleetView.None;
        List<PolicyStatusInfo> statuses = [];
        foreach (var policy in policies.All.OrderBy(policy => policy.Name, StringComparer.Ordinal))
        {
            List<JobInfo> jobs = [];
            foreach (var job in byPolicy[policy.Name])
                jobs.Add(await WithLastOutcomeAsync(job, cancellationToken));
            var compiled = policies.Compile(policy);
            var status = PolicyStatusRules.Of(policy, vaults.Unreachable(policy.Vaults), jobs, compiled.Problems);
            status = FleetPolicyReport.Annotate(status, policy, machines);
            status = PolicyCoverage.Annotate(status, policy, coverage.Latest, time.GetUtcNow());
            var strays = byPolicy[null]
                .Select(job => job.Name)
                .Where(name => name.StartsWith($"{policy.Name}-", StringComparison.Ordinal));
            var replaced = ReplacedJobs.Of(compiled, await policies.RolesAsync(strays, cancellationToken));
            statuses.Add(PolicyStatusRules.WithReplaced(status, [.. replaced.Select(job => job.Job)]));
        }

        return statuses;
    }

    // A run that was skipped or cancelled must not hide the failure before it.
    private async Task<JobInfo> WithLastOutcomeAsync(JobInfo job, CancellationToken cancellationToken)
    {
        if (job.Last?.State != JobState.Skipped)
            return job;
        var runs = (await agent.CallAsync(JobApi.Get.At(job.Name), cancellationToken)).Runs;
        return job with
        {
            Last = runs.FirstOrDefault(run => run.State is JobState.Completed or JobState.Failed or JobState.Missed),
        };
    }
}
