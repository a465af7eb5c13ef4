using Holdfast.Contracts.Coverage;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Coverage;
using Holdfast.Management.Fleet;

namespace Holdfast.Management.Policies;

/// <summary>Adds the verdicts on its items, and the damage in its vaults, to a policy's status. Pure.</summary>
internal static class PolicyCoverage
{
    /// <param name="coverage">Null while it is unknown.</param>
    public static PolicyStatusInfo Annotate(
        PolicyStatusInfo status,
        Policy policy,
        CoverageReport? coverage,
        IEnumerable<ThingCompliance> items
    )
    {
        if (coverage is null)
            return status.Status == PolicyStatus.Active
                ? status with
                {
                    Reason = "Its RPO and vault checks have not been evaluated yet.",
                }
                : status;
        var worst = Findings(policy, coverage, items).Prepend(status).MinBy(finding => finding.Status)!;
        return worst with { Fleet = status.Fleet };
    }

    private static IEnumerable<PolicyStatusInfo> Findings(
        Policy policy,
        CoverageReport coverage,
        IEnumerable<ThingCompliance> items
    )
    {
        foreach (var vault in policy.AllVaults)
        {
            if (coverage.DamagedVaults?.GetValueOrDefault(vault) is { } finding)
                yield return new(policy.Name, PolicyStatus.Failed, $"Vault {vault} failed its check: {finding}");
        }

        foreach (var item in items.Where(item => item.Policy == policy.Name && item.Overdue))
            yield return new(policy.Name, PolicyStatus.Missed, $"{item.DisplayName}: {item.Sentence}");

        var losses =
            from item in coverage.Items
            where item.Policies.Contains(policy.Name)
            from gap in item.Gaps
            where gap.Accepted is null && policy.AllVaults.Contains(gap.MissingIn)
            select $"{item.DisplayName}: {gap.Reason}";
        foreach (var reason in losses)
            yield return new(policy.Name, PolicyStatus.Missed, reason);

        // A fleet machine has a vault of its own, which the policy does not name.
        var machines = coverage.Items.Where(item =>
            item.Kind == FleetCoverage.Kind && item.Policies.Contains(policy.Name)
        );
        foreach (var (machine, gap) in machines.SelectMany(machine => machine.Gaps, (machine, gap) => (machine, gap)))
        {
            if (gap.Kind == CoverageGap.CheckFailed)
                yield return new(policy.Name, PolicyStatus.Failed, $"{machine.DisplayName}: {gap.Reason}");
            else if (gap.Kind == CoverageGap.RpoMissed)
                yield return new(policy.Name, PolicyStatus.Missed, $"{machine.DisplayName}: {gap.Reason}");
        }
    }
}
