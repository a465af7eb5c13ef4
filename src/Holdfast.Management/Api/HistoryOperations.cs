using Holdfast.Cluster;
using Holdfast.Cluster.Access;
using Holdfast.Contracts;
using Holdfast.Contracts.History;
using Holdfast.Contracts.Http;
using Holdfast.Management.Repository;
using Holdfast.Management.Repository.Queries;
using Holdfast.Management.Repository.Rows;
using static Holdfast.Management.Api.Answering;
using static Holdfast.Management.Api.ListQueries;

namespace Holdfast.Management.Api;

/// <summary>What was: read from the repository database, newest first, page by page.</summary>
/// <param name="locationOf">Where the vault of a name is.</param>
internal sealed class HistoryOperations(RepositoryDatabase repository, Func<string, string> locationOf, TimeProvider time)
{
    private static readonly TimeSpan ChartLength = TimeSpan.FromDays(7);

    /// <summary>Every one of them.</summary>
    public IEnumerable<Operation> All() =>
    [
        Get("/operations", AccessLevel.Viewer, "Lists job runs.", RestJson.Default.PageOperationRow, (http, _) => repository.Operations.ListAsync(
            Paged(http, new OperationsQuery(Text(http, "job"), Text(http, "state"), Text(http, "node"), Text(http, "kind"), Text(http, "policy"), Text(http, "item") ?? Text(http, "thing"))), http.RequestAborted))
            with { Query = Described(("job", "Filter by job."), ("state", "Filter by state."), ("node", "Filter by node."), ("kind", "Filter by job kind."), ("policy", "Filter by policy."), ("item", "Filter by protected item."), ("thing", "Same as item.")) },
        Get("/operations/{id}", AccessLevel.Viewer, "Returns a job run.", RestJson.Default.OperationRow, async (http, _) =>
            await repository.Operations.FindAsync(NodeApi.Part(http, "id"), http.RequestAborted) ?? throw new HoldfastException(ErrorKind.NotFound, "operation.not-found", $"Job run {NodeApi.Part(http, "id")} is not in the history.", "List runs with GET /api/v1/job-runs. Old runs expire with the history retention.")),
        Get("/events", AccessLevel.Viewer, "Lists events from all nodes.", RestJson.Default.PageEventRow, (http, _) => repository.Events.ListAsync(
            Paged(http, new EventsQuery(Text(http, "kind"), Text(http, "role"), Text(http, "node"), Text(http, "text"))), http.RequestAborted))
            with { Query = Described(("kind", "Filter by event kind; role.* matches a prefix."), ("role", "Filter by role."), ("node", "Filter by node."), ("text", "Filter by text in the message.")) },
        Get("/history/audit", AccessLevel.Viewer, "Lists audit log entries.", RestJson.Default.PageAuditRow, (http, _) => repository.Audit.ListAsync(
            Paged(http, new AuditQuery(Text(http, "who"), Text(http, "text"))), http.RequestAborted)) with { Query = Described(("who", "Filter by user."), ("text", "Filter by text in the action.")) },
        Get("/history/placements", AccessLevel.Viewer, "Lists the ownership history of roles.", RestJson.Default.PagePlacementRow, (http, _) => repository.Placements.ListAsync(
            Paged(http, new PlacementsQuery(Text(http, "role"), Text(http, "node"))), http.RequestAborted)) with { Query = Described(("role", "Filter by role."), ("node", "Filter by owner node.")) },
        Get("/snapshots", AccessLevel.Viewer, "Lists the snapshots in the catalog of all vaults.", RestJson.Default.PageSnapshotRow, (http, _) => repository.Snapshots.ListAsync(
            Paged(http, new SnapshotsQuery(Text(http, "vault") is { } vault ? locationOf(vault) : null, Text(http, "item") ?? Text(http, "thing"), Text(http, "host"), Text(http, "node"))), http.RequestAborted)) with { Query = Described(("vault", "Filter by vault name or location."), ("item", "Filter by protected item."), ("thing", "Same as item."), ("host", "Filter by host."), ("node", "Filter by the node that created the snapshot.")) },
        Get("/charts/{chart}", AccessLevel.Viewer, "Returns the time series of a chart (throughput, deduplication, outages or rpo), at most 500 points each.", RestJson.Default.ChartAnswer, async (http, _) =>
        {
            var name = NodeApi.Part(http, "chart");
            if (!Enum.TryParse<Chart>(name, ignoreCase: true, out var chart) || char.IsAsciiDigit(name[0])) throw new HoldfastException(ErrorKind.NotFound, "chart.not-found", $"Unknown chart '{name}'.", "Valid charts: throughput, deduplication, outages, rpo.");
            var to = Time(http, "to") ?? time.GetUtcNow();
            var series = await repository.Samples.ReadAsync(chart, Time(http, "from") ?? to - ChartLength, to, Text(http, "subject"), http.RequestAborted);
            return new ChartAnswer([.. series.Select(line => new ChartLine(line.Name, line.Unit, [.. line.Points.Select(point => new ChartPointInfo(point.At, point.Mean, point.Largest))]))]);
        }) with { Query = new Dictionary<string, string> { ["from"] = "Start time. Default: one week before the end.", ["to"] = "End time. Default: now.", ["subject"] = "Return only this series." } },
    ];
}
