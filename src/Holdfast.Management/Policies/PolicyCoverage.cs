using Holdfast.Contracts.Coverage;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Coverage;
using Holdfast.Management.Fleet;

namespace Holdfast.Management.Policies;

/// <summary>Adds to a policy's status what coverage has found about its vaults and items. Pure.</summary>
internal static class PolicyCoverage
{
    /// <param name="coverage">Null while it is unknown.</param>
    public static PolicyStatusInfo Annotate(
        PolicyStatusInfo status,
        Policy policy,
        CoverageReport? coverage,
        DateTimeOffset now
    )
    {
        if (coverage is null)
            return status.Status == PolicyStatus.Active
                ? status with
                {
                    Reason = "Its RPO and vault checks have not been evaluated yet.",
                }
                : status;
        var worst = Findings(policy, coverage, now).Prepend(status).MinBy(finding => finding.Status)!;
        return worst with { Fleet = status.Fleet };
    }

    private static IEnumerable<PolicyStatusInfo> Findings(Policy policy, CoverageReport coverage, DateTimeOffset now)
    {
        foreach (var vault in policy.Vaults)
        {
            if (coverage.DamagedVaults?.GetValueOrDefault(vault) is { } finding)
                yield return new(policy.Name, PolicyStatus.Failed, $"Vault {vault} failed its check: {finding}");
        }

        foreach (var item in coverage.Items.Where(item => item.Policies.Contains(policy.Name)))
        {
            var name = DisplayNames.OfItem(item.Id);

            // A fleet machine has a vault of its own, which the policy does not name.
            foreach (var gap in item.Kind == FleetCoverage.Kind ? item.Gaps : [])
            {
                if (gap.Kind == CoverageGap.CheckFailed)
                    yield return new(policy.Name, PolicyStatus.Failed, $"{name}: {gap.Reason}");
                else if (gap.Kind == CoverageGap.RpoMissed)
                    yield return new(policy.Name, PolicyStatus.Missed, $"{name}: {gap.Reason}");
            }

            // Coverage applies the shortest RPO of an item's policies. A policy answers only for its own.
            if (policy.Rpo is null && item.RpoSeconds is not null)
                continue;
            foreach (var copy in item.Copies.Where(copy => copy.Stale && policy.Vaults.Contains(copy.Vault)))
            {
                if ((policy.Rpo is null ? copy : CopyRules.WithRpo(copy, policy.Rpo, now)) is { Stale: true } late)
                    yield return new(
                        policy.Name,
                        PolicyStatus.Missed,
                        $"The newest backup of {name} in vault {copy.Vault} is {CopyRules.AgeOf(item, late, now)}."
                    );
            }
        }
    }
}
