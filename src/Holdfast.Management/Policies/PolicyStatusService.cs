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
    Compliance.ComplianceWatch compliance,
    PolicyJobService reconciler,
    Recoveries.FormatGuard format
)
{
    public async Task<IReadOnlyList<PolicyStatusInfo>> ListAsync(CancellationToken cancellationToken)
    {
        var all = await agent.CallAsync(JobApi.List, cancellationToken);
        var byPolicy = all.ToLookup(job => policies.OriginOf(job.Name)?.Policy);
        var machines = policies.All.Any(policy => policy.Fleet is not null)
            ? await fleet.SyncAsync(cancellationToken)
            : FleetView.None;
        var roles = policies.All.IsEmpty ? [] : await policies.RolesAsync(cancellationToken);
        // The alerts keep the format up to date, and a status must not wait for a node that is down.
        var recordFormat =
            format.Known > 0 || policies.All.IsEmpty ? format.Known : await policies.ReadFormatAsync(cancellationToken);
        var items = compliance.Things.ToLookup(item => item.Policy);
        List<PolicyStatusInfo> statuses = [];
        foreach (var policy in policies.All.OrderBy(policy => policy.Name, StringComparer.Ordinal))
        {
            List<JobInfo> jobs = [];
            foreach (var job in byPolicy[policy.Name])
                jobs.Add(await WithLastOutcomeAsync(job, cancellationToken));
            var compiled = policies.Compile(policy);
            var status = PolicyStatusRules.Of(policy, vaults.Unreachable(policy.AllVaults), jobs, compiled.Problems);
            status = FleetPolicyReport.Annotate(status, policy, machines);
            status = PolicyCoverage.Annotate(status, policy, coverage.Latest, items[policy.Name]);
            if (
                recordFormat < PolicyJobKeys.SinceFormat
                && SharedDatabases.FindWarnings(policy.Identity, roles).FirstOrDefault() is { } risk
            )
                status = status with { Reason = $"{status.Reason} {risk}".TrimStart() };
            var changes = reconciler.Compare(policy, roles, recordFormat);
            statuses.Add(PolicyStatusRules.WithUnconfirmed(status, changes));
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
