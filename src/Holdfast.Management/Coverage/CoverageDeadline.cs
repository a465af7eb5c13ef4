using Holdfast.Management.Feed;
using Holdfast.Model.Verdicts;

namespace Holdfast.Management.Coverage;

/// <summary>Finds out for how long time alone changes no verdict of coverage. Pure.</summary>
internal static class CoverageDeadline
{
    /// <param name="result">What the rules make of the input.</param>
    public static TimeSpan Pause(CoverageInput input, CoverageResult result, TimeSpan shortest)
    {
        var present = VerdictsOf(result, input.Now);
        return Lookahead.Pause(
            pause =>
            {
                var later = input with { Now = input.Now + pause };
                return present.SetEquals(VerdictsOf(CoverageRules.Evaluate(later), later.Now));
            },
            shortest
        );
    }

    // Without the sentences, which name ages.
    private static HashSet<object> VerdictsOf(CoverageResult result, DateTimeOffset now) =>
        [
            .. from item in result.Report.Items
            select (object)(item.Id, item.Protected, item.RestorePoint, item.Copies.Count(copy => copy.Stale)),
            .. from item in result.Report.Items
            from gap in item.Gaps
            select (object)(item.Id, gap.Kind, gap.Accepted is null),
            .. from copy in result.Copies
            let found = copy.Value
            select (object)
                (copy.Key, found.IsListed, found.Point, found.Rpo, Verdict.IsWithin(found.Rpo, found.Point, now)),
            .. result.DueBackups,
        ];
}
