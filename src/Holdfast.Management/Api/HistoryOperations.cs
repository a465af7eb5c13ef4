using Holdfast.Cluster;
using Holdfast.Contracts.History;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Policies;
using Holdfast.Contracts.Vaults;
using Holdfast.Hosting;
using Holdfast.Management.Link;
using Holdfast.Management.Repository;
using Holdfast.Management.Repository.Queries;
using Holdfast.Management.Repository.Rows;
using Microsoft.AspNetCore.Http;
using static Holdfast.Management.Api.ListQueries;

namespace Holdfast.Management.Api;

/// <summary>What was: read from the repository database, newest first, page by page.</summary>
/// <param name="locationOf">Where the vault of a name is.</param>
/// <param name="isUnreachable">Whether the vault at a location is unreachable.</param>
internal sealed class HistoryOperations(RepositoryDatabase repository, Func<string, string> locationOf, Func<string, bool> isUnreachable,
    AgentLink agent, TimeProvider time)
{
    private static readonly TimeSpan ChartLength = TimeSpan.FromDays(7);

    /// <summary>Every one of them.</summary>
    public IEnumerable<Operation> All() =>
    [
        HistoryApi.ListRuns.HandledBy((http, _) => repository.Operations.ListAsync(
            Paged(http, new OperationsQuery(Text(http, "job"), Text(http, "state"), Text(http, "node"), Text(http, "kind"), Text(http, "policy"), Text(http, "item") ?? Text(http, "thing"))), http.RequestAborted)),
        HistoryApi.GetRun.HandledBy(async (http, _) =>
            await repository.Operations.FindAsync(NodeApi.Part(http, "id"), http.RequestAborted) ?? throw new HoldfastException(ErrorKind.NotFound, "operation.not-found", $"Job run {NodeApi.Part(http, "id")} is not in the history.", "List runs with GET /api/v1/job-runs. Old runs expire with the history retention.")),
        HistoryApi.GetScreenshot.StreamedBy(async (http, _) =>
        {
            var id = NodeApi.Part(http, "id");
            var png = await repository.Screenshots.FindAsync(id, http.RequestAborted)
                ?? throw new HoldfastException(ErrorKind.NotFound, "operation.no-screenshot", $"Job run {id} has no screenshot.", "Only boot verifications have one, and it expires with the run.");
            http.Response.ContentType = HistoryApi.GetScreenshot.ResponseMediaType;
            await http.Response.Body.WriteAsync(png, http.RequestAborted);
        }),
        HistoryApi.ListEvents.HandledBy((http, person) => MaskedSearch.ListAsync(
            Paged(http, new EventsQuery(Text(http, "kind"), Text(http, "role"), Text(http, "node"), Text(http, "text"))),
            Text(http, "text"), person.Level, repository.Events.ListAsync, row => row.Message, http.RequestAborted)),
        HistoryApi.ListAudit.HandledBy((http, person) => MaskedSearch.ListAsync(
            Paged(http, new AuditQuery(Text(http, "who"), Text(http, "text"))),
            Text(http, "text"), person.Level, repository.Audit.ListAsync, row => row.What, http.RequestAborted)),
        HistoryApi.ListPlacements.HandledBy((http, _) => repository.Placements.ListAsync(
            Paged(http, new PlacementsQuery(Text(http, "role"), Text(http, "node"))), http.RequestAborted)),
        SnapshotApi.List.HandledBy(async (http, _) =>
        {
            var query = new SnapshotsQuery(VaultOf(http), Text(http, "item") ?? Text(http, "thing"), Text(http, "host"), Text(http, "node"), Text(http, "id"), Text(http, "source"), Text(http, "text"));
            if (query is { Source: not null, Vault: null }) throw Invalid("source", "needs vault");
            var page = await repository.Snapshots.ListAsync(Paged(http, query), http.RequestAborted);
            return page with { Items = [.. page.Items.Select(WithReachability)] };
        }),
        SnapshotApi.ListSources.HandledBy(async (http, _) =>
        {
            var list = await repository.Snapshots.ListSourcesAsync(VaultOf(http), Text(http, "item"), Text(http, "text"), http.RequestAborted);
            return list with { Sources = [.. list.Sources.Select(source => source with { Latest = WithReachability(source.Latest) })] };
        }),
        HistoryApi.GetChart.HandledBy(async (http, _) =>
        {
            var name = NodeApi.Part(http, "chart");
            if (!Enum.TryParse<Chart>(name, ignoreCase: true, out var chart) || char.IsAsciiDigit(name[0])) throw new HoldfastException(ErrorKind.NotFound, "chart.not-found", $"Unknown chart '{name}'.", "Valid charts: throughput, deduplication, outages, rpo, duration, vaultSize, vaultFree, fleetVaultSize.");
            var to = Time(http, "to") ?? time.GetUtcNow();
            var series = await repository.Samples.ReadAsync(chart, Time(http, "from") ?? to - ChartLength, to, Text(http, "subject"), http.RequestAborted);
            var nameOf = await SeriesNamesAsync(chart, http.RequestAborted);
            return new ChartAnswer([.. series.Select(line => new ChartLine(line.Name, line.Unit, [.. line.Points.Select(point => new ChartPointInfo(point.At, point.Mean, point.Largest))])
                { DisplayName = nameOf(line.Name) })]);
        }),
    ];

    private async Task<Func<string, string?>> SeriesNamesAsync(Chart chart, CancellationToken cancellationToken)
    {
        if (chart == Chart.Rpo) return DisplayNames.OfItem;
        if (chart is not (Chart.Duration or Chart.Throughput or Chart.Deduplication)) return _ => null;
        var names = DisplayNames.ByJob(await agent.CallAsync(JobApi.List, cancellationToken));
        return job => names.GetValueOrDefault(job);
    }

    private string? VaultOf(HttpContext http) => Text(http, "vault") is { } vault ? locationOf(vault) : null;

    private SnapshotRow WithReachability(SnapshotRow row) => row with { VaultUnreachable = isUnreachable(row.Vault) };
}
