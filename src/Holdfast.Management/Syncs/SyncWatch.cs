using Holdfast.Contracts.Syncs;
using Holdfast.Management.Alerts;
using Holdfast.Management.Hosting;
using Holdfast.Management.Link;
using Microsoft.Extensions.Logging;

namespace Holdfast.Management.Syncs;

/// <summary>Polls the syncs for alerts and metrics. It makes no request while the cluster has none.</summary>
internal sealed partial class SyncWatch(
    AgentLink agent,
    ClusterFollower follower,
    AlertService alerts,
    TimeProvider time,
    ILogger<SyncWatch> logger
)
{
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    /// <summary>Gets the result of the last poll. It is empty if that failed, so that no metric is stale.</summary>
    public IReadOnlyList<SyncInfo> Syncs { get; private set; } = [];

    public async Task<TimeSpan> RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            await PollAsync(cancellationToken);
            return Syncs.Count == 0 ? Feed.Rule.Refresh : Interval;
        }
        catch (HoldfastException error)
        {
            Syncs = [];
            Log.NotListed(logger, error.Message);
            return Interval;
        }
    }

    private async Task PollAsync(CancellationToken cancellationToken)
    {
        if (follower.Status is not { } cluster)
            return;

        Syncs = cluster.Syncs.Count == 0 ? [] : (await agent.CallAsync(SyncApi.List, cancellationToken)).Syncs;
        var open = alerts
            .State.Alerts.Values.Where(alert => alert.Holds && alert.Source == SyncSignals.Source)
            .Select(alert => alert.Signal)
            .ToList();
        if (Syncs.Count == 0 && open.Count == 0)
            return;

        var up = cluster.Nodes.Where(node => node.State == "up").Select(node => node.Name).ToHashSet();
        var signals = new SyncSignals(up, open, time.GetUtcNow()).Of(Syncs);
        await alerts.TellAsync(new AlertInput.Observed(SyncSignals.Source, signals), cancellationToken);
    }

    private static partial class Log // Event ids 6720-6739: syncs.
    {
        [LoggerMessage(6720, LogLevel.Warning, "Cannot check the syncs for problems: {Reason}")]
        public static partial void NotListed(ILogger logger, string reason);
    }
}
