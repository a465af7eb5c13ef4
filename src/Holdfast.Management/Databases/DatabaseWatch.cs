using Holdfast.Contracts.Databases;
using Holdfast.Management.Alerts;
using Holdfast.Management.Hosting;
using Holdfast.Management.Link;
using Microsoft.Extensions.Logging;

namespace Holdfast.Management.Databases;

/// <summary>Polls the replicated databases for alerts and metrics. It makes no request while there is none.</summary>
internal sealed partial class DatabaseWatch(
    AgentLink agent,
    ClusterFollower follower,
    AlertService alerts,
    TimeProvider time,
    ILogger<DatabaseWatch> logger
)
{
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    /// <summary>Gets the result of the last poll. It is empty if that failed, so that no metric is stale.</summary>
    public IReadOnlyList<ReplicatedDatabase> Databases { get; private set; } = [];

    public async Task<TimeSpan> RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            await PollAsync(cancellationToken);
            return Databases.Count == 0 ? Feed.Rule.Refresh : Interval;
        }
        catch (HoldfastException error)
        {
            Databases = [];
            Log.NotListed(logger, error.Message);
            return Interval;
        }
    }

    private async Task PollAsync(CancellationToken cancellationToken)
    {
        if (follower.Status is not { } cluster)
            return;

        Databases = cluster.Roles.Any(role => role.Health is not null)
            ? (await agent.CallAsync(ReplicatedDatabaseApi.List, cancellationToken)).Databases
            : [];
        var own = alerts.State.Alerts.Values.Where(one => one.Holds && one.Source == DatabaseSignals.Source).ToList();
        if (Databases.Count == 0 && own.Count == 0)
            return;

        var signals = new DatabaseSignals(own, time.GetUtcNow()).Of(Databases);
        await alerts.TellAsync(new AlertInput.Observed(DatabaseSignals.Source, signals), cancellationToken);
    }

    private static partial class Log // Event ids 6780-6789: replicated databases.
    {
        [LoggerMessage(6780, LogLevel.Warning, "Cannot check the replicated databases for problems: {Reason}")]
        public static partial void NotListed(ILogger logger, string reason);
    }
}
