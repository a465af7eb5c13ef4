using System.Collections.Immutable;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Management.Feed;

/// <summary>The cluster as the feed has described it. A part that has not changed stays the same object.</summary>
/// <param name="News">Changes with anything in the store, also with what the view does not hold.</param>
internal sealed record FeedView(
    ClusterStatus Status,
    DeclaredRoles Roles,
    ImmutableSortedDictionary<string, JobRuns> Jobs,
    long News
)
{
    /// <summary>Makes a view from the first line of a feed, which has everything.</summary>
    /// <param name="known">Earlier declarations, which need not be parsed again.</param>
    public static FeedView Of(FeedUpdate first, DeclaredRoles known) =>
        new(
            first.Status!,
            known.Replace(first.Roles?.Changed ?? []),
            (first.Jobs?.Changed ?? []).ToImmutableSortedDictionary(
                one => one.Job.Name,
                one => one,
                StringComparer.Ordinal
            ),
            first.News
        );

    public FeedView Apply(FeedUpdate update) =>
        new(
            update.Status ?? Status,
            update.Roles is { } roles ? Roles.Apply(roles) : Roles,
            update.Jobs is { } jobs
                ? Jobs.RemoveRange(jobs.Removed)
                    .SetItems(jobs.Changed.Select(one => KeyValuePair.Create(one.Job.Name, one)))
                : Jobs,
            update.News
        );
}
