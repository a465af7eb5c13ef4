using Holdfast.Vault.Checking;

namespace Holdfast.Protection.Databases;

/// <summary>
/// Adds the gaps in databases' logs to a check. They are no errors of the vault: every snapshot in it is intact, and an
/// error would keep the other items' snapshots from counting. Pure.
/// </summary>
public static class LogChainCheck
{
    public const string Code = "check.log-gap";

    public static CheckReport WithLogGaps(this CheckReport report)
    {
        var gaps =
            from chain in DatabaseCatalog.Of(report.Listed).GroupBy(one => (one.Facts.Name, one.Snapshot.Facts.Cluster))
            from gap in GapsIn([.. chain])
            select new VaultProblem(
                ProblemKind.Hint,
                Code,
                $"snapshots/{gap.Base.Snapshot.Id}",
                gap.Message.TrimEnd('.'),
                gap.Advice
            );
        return report with { Problems = [.. report.Problems, .. gaps] };
    }

    public static IReadOnlyList<VaultProblem> LogGaps(this CheckReport report) =>
        [.. report.Problems.Where(problem => problem.Code == Code)];

    private static IEnumerable<(DatabaseSnapshot Base, string Message, string Advice)> GapsIn(
        List<DatabaseSnapshot> chain
    )
    {
        if (LogHead.Of(chain) is { Gap: { } open } head)
            yield return (head.Base, open, "Take a base backup now.");
        foreach (var closed in ClosedLogGap.FindAll(chain))
            yield return (closed.NextBase, closed.Message, "Copy the log from another vault, if one has it.");
    }
}
