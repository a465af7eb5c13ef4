using Holdfast.Agent.Local;
using Holdfast.Cluster.Replication;
using Holdfast.Store;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Resources.Postgres.Members;

/// <summary>Writes a member's report in a loop of its own, so that a slow store does not delay the keeper.</summary>
internal sealed class MemberReporter(ResourceContext context, MemberServices services)
{
    private static readonly TimeSpan PositionInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(250);

    private readonly RecurringSignal _published = new();
    private volatile Publication? _latest;
    private long? _writtenAt;

    public MemberReport? Latest => _latest?.Report;

    /// <param name="awaitedSince">
    /// If another member waits for this position, the revision since which it does; it is then written at once.
    /// </param>
    public void Publish(MemberReport report, long? awaitedSince = null)
    {
        _latest = new(report, awaitedSince);
        _published.Set();
    }

    /// <summary>Publishes a report and waits until the store has it.</summary>
    public Task StoreAsync(MemberReport report, CancellationToken cancellationToken)
    {
        var publication = _latest = new(report, null);
        _published.Set();
        return publication.Stored.Task.WaitAsync(cancellationToken);
    }

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (!cancellationToken.IsCancellationRequested)
        {
            var (published, state) = (_published.Next, services.Feed.Current);
            try
            {
                var pause =
                    state is not null && _latest is { } latest
                        ? await WriteAsync(state, latest, cancellationToken)
                        : PositionInterval;
                await services.Feed.WaitForNewsAsync(state, pause, cancellationToken, published);
            }
            catch (Exception exception) when (exception is HoldfastException or OperationCanceledException)
            {
                await context.Time.PauseAsync(RetryDelay, cancellationToken);
            }
        }
    }

    /// <summary>Writes the report if that is due, and returns how long to wait unless something changes.</summary>
    private async Task<TimeSpan> WriteAsync(FeedState state, Publication latest, CancellationToken cancellationToken)
    {
        var (instance, report) = (context.Role.Name, latest.Report);
        var placement = state.View.Placements.GetValueOrDefault(instance);
        if (placement.Value is not { IsFree: false } owned || owned.Epoch != context.Warrant.Epoch.ToEpoch())
            return PositionInterval;

        var stored = state.View.Members.GetValueOrDefault(instance);
        var isUrgent =
            stored.Revision < placement.Revision
            || MemberReports.DifferInState(stored.Value, report)
            || (
                latest.AwaitedSince is { } since
                && (stored.Revision < since || stored.Value.Position != report.Position)
            );
        if (!isUrgent && !MemberReports.Differ(stored.Value, report))
        {
            latest.Stored.Set();
            return PositionInterval;
        }

        if (!isUrgent && _writtenAt is { } at && context.Time.GetElapsedTime(at) is var age && age < PositionInterval)
            return PositionInterval - age;

        // The comparison keeps a delayed earlier write from replacing this one.
        var key = RegistryKeys.Member(instance, context.Node);
        _writtenAt = context.Time.GetTimestamp();
        var outcome = await services.Registry.Store.CommitAsync(
            new(
                [new(key, stored.Revision), new(RegistryKeys.Placement(instance), placement.Revision)],
                [new(key, MemberReports.Encode(report))]
            ),
            cancellationToken
        );
        await services.Feed.SeeAsync(outcome, state.View, cancellationToken);
        return RetryDelay;
    }

    private sealed record Publication(MemberReport Report, long? AwaitedSince)
    {
        public Signal Stored { get; } = new();
    }
}
