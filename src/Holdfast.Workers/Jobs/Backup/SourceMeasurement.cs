using Holdfast.Contracts.Helpers;
using Holdfast.Contracts.Helpers.Vaults;
using Holdfast.Protection.Backups;
using Holdfast.Protection.Patterns;

namespace Holdfast.Workers.Jobs;

/// <summary>Measures an item for the preview of its policy.</summary>
internal static class SourceMeasurement
{
    public static HelperHandler[] Handlers() =>
        [
            ListingHelpers.MeasureSource.HandledBy(
                (query, context, stop) => Task.FromResult(Run(query, context.Time, stop))
            ),
        ];

    /// <exception cref="HoldfastException">Codes <c>pattern.*</c>.</exception>
    internal static SourceSize Run(SourceQuery query, TimeProvider time, CancellationToken stop)
    {
        using var limit = new CancellationTokenSource(SourceQuery.TimeLimit, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, stop);
        var watched = (query.Exclude ?? [])
            .Select(text => (text, false))
            .Concat((query.Exclusions?.IgnoringCase ?? []).Select(text => (text, true)));
        var survey = query is { IsImage: true, Paths: [var image] }
            ? SourceSurvey.OfImage(image)
            : SourceSurvey.OfTrees(query.Paths, FilterOf(query), watched, either.Token);
        return new(survey.Files, survey.Bytes, survey.IsComplete, survey.Unmatched, survey.Denied);
    }

    // A preview runs without approval, so it must not quote a line of a file.
    private static SourceFilter FilterOf(SourceQuery query)
    {
        try
        {
            var filter = ExclusionFilter.Create(query.Exclude ?? [], query.Exclusions, warn: _ => { });
            return filter with { OneFileSystem = query.OneFileSystem };
        }
        catch (HoldfastException error) when (error.Code == "pattern.invalid")
        {
            throw new HoldfastException(error.Kind, error.Code, "An exclude file has an invalid pattern.", error.Hint);
        }
    }
}
