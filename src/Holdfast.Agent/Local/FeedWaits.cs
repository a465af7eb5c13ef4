using Holdfast.Store.Registry;

namespace Holdfast.Agent.Local;

internal static class FeedWaits
{
    /// <summary>
    /// Waits in a loop that needs the lease. Without one it wakes at every change, because the node's own first
    /// renewal is what grants it.
    /// </summary>
    public static Task WaitForTurnAsync(
        this ClusterFeed feed,
        FeedState? seen,
        bool holdsLease,
        CancellationToken cancellationToken
    ) => holdsLease ? feed.WaitForNewsAsync(seen, cancellationToken) : feed.WaitForChangeAsync(seen, cancellationToken);
}
