using Holdfast.Management.Alerts;
using Holdfast.Management.Hosting;
using Holdfast.Management.Policies;
using Microsoft.Extensions.Logging;

namespace Holdfast.Management.Fleet;

/// <summary>Polls the fleet server for alerts, coverage, metrics and the overview, and keeps its jobs current.</summary>
internal sealed partial class FleetWatch(
    FleetLink link,
    ClusterFollower follower,
    PolicyDesk policies,
    AlertService alerts,
    TimeProvider time,
    ILogger<FleetWatch> logger
)
{
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    /// <summary>Gets the result of the last poll; null before the first.</summary>
    public FleetView? Latest { get; private set; }

    /// <param name="inBackground">Whether nobody waits, so that the last poll is recent enough.</param>
    public async Task<FleetView> GetAsync(bool inBackground, CancellationToken cancellationToken) =>
        inBackground && Latest is { } latest ? latest : await link.ReadAsync(cancellationToken);

    public async Task<TimeSpan> RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            if (follower.Status is not null)
                await PollAsync(cancellationToken);
            if (Latest is { Exists: false })
                return Feed.Rule.Refresh;
        }
        catch (HoldfastException error)
        {
            Log.NotChecked(logger, error.Message);
        }

        return Latest is null ? Interval / 10 : Interval;
    }

    private async Task PollAsync(CancellationToken cancellationToken)
    {
        var (previous, fleet) = (Latest, await link.SyncAsync(cancellationToken));
        Latest = fleet;
        if ((fleet.Error ?? fleet.JobsError) is { } error && error != (previous?.Error ?? previous?.JobsError))
            Log.NotChecked(logger, error);

        var open = alerts
            .State.Alerts.Values.Where(alert => alert.Holds && alert.Source == FleetSignals.Source)
            .Select(alert => alert.Signal)
            .ToList();
        if (!fleet.Exists && open.Count == 0)
            return;
        var signals = new FleetSignals(policies.All, open, time.GetUtcNow()).Of(fleet);
        await alerts.TellAsync(new AlertInput.Observed(FleetSignals.Source, signals), cancellationToken);
    }

    private static partial class Log // Event ids 6460-6469: the fleet.
    {
        [LoggerMessage(6460, LogLevel.Warning, "Cannot check or update the fleet server: {Reason}")]
        public static partial void NotChecked(ILogger logger, string reason);
    }
}
