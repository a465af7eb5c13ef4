using Holdfast.Contracts.Coverage;
using Holdfast.Management.Compliance;
using Holdfast.Model.Verdicts;

namespace Holdfast.Management.Coverage;

/// <summary>The conditions that one copy must meet at once, on nodes and fleet machines alike. Pure.</summary>
internal static class CopyRules
{
    /// <summary>How long the last known state of a vault counts while the vault is slow to answer.</summary>
    public static readonly TimeSpan GracePeriod = TimeSpan.FromMinutes(30);

    /// <param name="rpo">The stated or implied RPO; null if there is neither.</param>
    public static CoverageCopy WithRpo(CoverageCopy copy, TimeSpan? rpo, DateTimeOffset now)
    {
        var limit = rpo ?? ImpliedRpo.Unscheduled;
        return copy with { RpoSeconds = limit.TotalSeconds, Stale = !Verdict.IsWithin(limit, copy.Time, now) };
    }

    /// <param name="item">It has at least one copy.</param>
    public static IEnumerable<(string Kind, string Reason)> GapsOf(CoverageItem item, CoverageInput input)
    {
        if (item.Copies.All(copy => copy.Stale))
            yield return (CoverageGap.RpoMissed, WhyRpoMissed());
        if (item.OffNode != true)
            yield return (CoverageGap.NoOffNodeCopy, WhyNotOffNode());

        string WhyRpoMissed() =>
            $"The newest usable restore point is {Age(item.Copies[0])}."
            + string.Concat(
                from policy in input.Policies
                where policy.Suspended && item.Policies.Contains(policy.Name)
                select $" Policy {policy.Name} is suspended. Apply it without 'suspended', "
                    + "or delete it before you protect the item in another way."
            );

        string WhyNotOffNode()
        {
            if (item.Copies.FirstOrDefault(copy => copy.OffNode == true) is { } stale)
                return $"The newest copy off the data's node, in vault {stale.Vault}, is {Age(stale)}.";
            var vaults = string.Join(", ", item.Copies.Select(copy => copy.Vault));
            return item.Copies.FirstOrDefault(copy => copy.OffNode is null) is { } unknown
                ? $"No copy is known to be off the data's node: it is unknown where vault {unknown.Vault} is stored."
                : $"Every copy is on the same node or disk as the data (vault {vaults}).";
        }

        string Age(CoverageCopy copy) => AgeOf(item, copy, input.Now);
    }

    public static string AgeOf(CoverageItem item, CoverageCopy copy, DateTimeOffset now) =>
        $"{Words.Span(now - copy.Time)} old; the {(item.RpoSeconds is null ? "implied " : "")}RPO is "
        + Words.Span(TimeSpan.FromSeconds(copy.RpoSeconds!.Value));

    public static string SlowWarning(string subject, DateTimeOffset since) =>
        $"{subject} is slow to answer, so its backups are unconfirmed. "
        + $"Their last known state counts until {Words.Time(since + GracePeriod)}.";
}
