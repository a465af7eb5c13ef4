using System.Collections.Immutable;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Replication;

namespace Holdfast.Agent.Resources.Postgres.Members;

/// <summary>Records which standbys hold a stopped primary's shutdown record (replication rule 14).</summary>
/// <param name="streaming">The standbys that were connected before the stop.</param>
internal sealed class CleanStopRecorder(
    MemberServices services,
    PrimaryTerm term,
    DataCopy primary,
    WalPosition stop,
    ImmutableArray<NodeName> streaming
)
{
    private static readonly TimeSpan ConfirmationLimit = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan StoreLimit = TimeSpan.FromSeconds(4);

    /// <summary>The copies whose reports are past the start of the shutdown record (replication rule 13).</summary>
    public static ImmutableArray<DataCopy> Holders(MemberView view, WalPosition stop) =>
        [
            .. from node in view.Others
            let copy = view.Cluster.CopyOn(view.Role, node)
            where copy is not null && copy.SystemId == view.Record?.SystemId
            where copy.Position.Timeline == stop.Timeline && copy.Position.Lsn > stop.Lsn
            select copy.Copy,
        ];

    /// <summary>Gives up without the store. The role is then released as if the primary had crashed.</summary>
    public async Task RecordAsync(CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(StoreLimit, term.Context.Time);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            await WriteAsync(limit.Token);
        }
        catch (Exception exception)
            when (exception is HoldfastException or OperationCanceledException
                && !cancellationToken.IsCancellationRequested
            )
        {
            AddEvent(
                "database.stop-unrecorded",
                $"The primary on {primary.Node} stopped cleanly, but the cluster store could not record it. "
                    + "Only this member or a synchronous standby can be promoted next."
            );
        }
    }

    private async Task WriteAsync(CancellationToken cancellationToken)
    {
        var time = term.Context.Time;
        var begun = time.GetTimestamp();
        while (
            services.Feed.Current is { } state
            && MemberView.Of(state.View, term.Context.Role.Name, primary.Node, time.GetUtcNow()) is { } view
            && view.IsClaimedBy(primary)
            && view.Record!.Timeline == stop.Timeline
        )
        {
            var holders = Holders(view, stop);
            var awaited = view.Placement.Value.Target is { } target ? streaming.Intersect([target]) : streaming;
            var missing = awaited
                .Except(holders.Select(copy => copy.Node))
                .Any(node => view.Cluster.CurrentReportOf(view.Role, node) is not null);
            if (missing && ConfirmationLimit - time.GetElapsedTime(begun) is { Ticks: > 0 } rest)
            {
                await services.Feed.WaitForChangeAsync(state, rest, cancellationToken);
                continue;
            }

            var next = view.Record with { CleanStop = new(stop, holders) };
            if (!await services.TryWriteAsync(view, term.Epoch, next, cancellationToken))
                continue;

            var confirmed = holders.IsEmpty ? "no standby" : string.Join(", ", holders.Select(copy => copy.Node));
            AddEvent("database.stopped", $"The primary on {primary.Node} stopped at {stop}, confirmed by {confirmed}.");
            return;
        }
    }

    private void AddEvent(string kind, string message) =>
        services.Journal.Add(kind, message, term.Context.Role.Name.Value, term.Context.Resource.Name.Value);
}
