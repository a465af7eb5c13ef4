using System.Collections.Immutable;
using Holdfast.Contracts.Alerts;
using Holdfast.Contracts.Nodes;
using Holdfast.Management.Hosting;
using Microsoft.Extensions.Logging;

namespace Holdfast.Management.Alerts;

/// <summary>Objects of one kind that the agent lists, and whose problems are alerts.</summary>
internal interface IWatchedList<T>
{
    /// <summary>Gets the source of their alerts.</summary>
    string Source { get; }

    /// <summary>Lists them. It makes no request if the cluster has none.</summary>
    Task<IReadOnlyList<T>> ListAsync(ClusterStatus cluster, CancellationToken cancellationToken);

    /// <param name="holding">The alerts of this source whose condition holds.</param>
    ImmutableArray<AlertSignal> SignalsOf(IReadOnlyList<T> items, ClusterStatus cluster, List<Alert> holding);
}

/// <summary>Polls a list for alerts and metrics.</summary>
internal sealed class ListWatch<T>(IWatchedList<T> list, ClusterFollower follower, AlertService alerts, ILogger logger)
{
    /// <summary>Gets the result of the last poll. It is empty if that failed, so that no metric is stale.</summary>
    public IReadOnlyList<T> Items { get; private set; } = [];

    public async Task<TimeSpan> RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            await PollAsync(cancellationToken);
            return Items.Count == 0 ? Feed.Rule.Refresh : ListWatch.Interval;
        }
        catch (HoldfastException error)
        {
            Items = [];
            ListWatch.LogNotListed(logger, list.Source, error.Message);
            return ListWatch.Interval;
        }
    }

    private async Task PollAsync(CancellationToken cancellationToken)
    {
        if (follower.Status is not { } cluster)
            return;

        Items = await list.ListAsync(cluster, cancellationToken);
        var holding = alerts.State.Alerts.Values.Where(alert => alert.Holds && alert.Source == list.Source).ToList();
        if (Items.Count == 0 && holding.Count == 0)
            return;

        var signals = list.SignalsOf(Items, cluster, holding);
        await alerts.TellAsync(new AlertInput.Observed(list.Source, signals), cancellationToken);
    }
}

internal static partial class ListWatch
{
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    [LoggerMessage(6720, LogLevel.Warning, "Cannot check the {Source} for problems: {Reason}")]
    public static partial void LogNotListed(ILogger logger, string source, string reason);
}
