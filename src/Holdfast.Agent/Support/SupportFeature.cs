using System.Formats.Tar;
using System.IO.Compression;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Holdfast.Agent.Access;
using Holdfast.Agent.Doors;
using Holdfast.Agent.Features;
using Holdfast.Agent.LogQueries;
using Holdfast.Agent.Peers;
using Holdfast.Cluster.Access;
using Holdfast.Cluster.Naming;
using Holdfast.Contracts;
using Holdfast.Contracts.Alerts;
using Holdfast.Contracts.Databases;
using Holdfast.Contracts.History;
using Holdfast.Contracts.Logs;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Policies;
using Holdfast.Contracts.Settings;
using Holdfast.Contracts.Syncs;
using Holdfast.Contracts.Vaults;
using Microsoft.AspNetCore.Http;

namespace Holdfast.Agent.Support;

/// <summary>
/// Collects a support bundle. It reads everything as a viewer, whoever asks, so it holds nothing that the API would not
/// show a viewer. What cannot be read is listed in the manifest.
/// </summary>
internal sealed class SupportFeature(NodeContext node, LogFeature logs, ManagementFeature management, PeerFeature peers)
    : IAgentFeature
{
    private const int MaxEvents = 2000;
    private const int MaxLogCharactersPerNode = 32 << 20;
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(15);
    private static readonly Caller Viewer = new("support bundle", "agent", AccessLevel.Viewer, []);

    private static (string File, Contract Contract)[] Documents =>
        [
            ("status/agent.json", AgentApi.Get),
            ("status/cluster.json", ClusterApi.Get),
            ("status/versions.json", UpgradeApi.Get),
            ("status/jobs.json", JobApi.List),
            ("status/syncs.json", SyncApi.List),
            ("status/databases.json", ReplicatedDatabaseApi.List),
            ("configuration/calendars.json", JobApi.ListCalendars),
        ];

    private static (string File, Contract Contract)[] ManagementDocuments =>
        [
            ("configuration/settings.json", SettingsApi.Get),
            ("configuration/policies.json", PolicyApi.List),
            ("configuration/vaults.json", VaultApi.List),
            ("configuration/alert-rules.json", AlertApi.ListRules),
            ("status/policies.json", PolicyApi.ListStatus),
            ("status/alerts.json", AlertApi.List),
            ("status/runs.json", HistoryApi.ListRuns),
        ];

    public void MapEndpoints(NodeRoutes routes) =>
        routes.Always.MapRaw(LogApi.SupportBundle, http => WriteAsync(http, routes));

    private async Task WriteAsync(HttpContext http, NodeRoutes routes)
    {
        var stop = http.RequestAborted;
        var mask = await logs.Local.MaskOfAsync(null, stop);
        http.Response.ContentType = LogApi.SupportBundle.ResponseMediaType;
        await http.Response.Body.FlushAsync(stop); // Proxies wait only so long for the headers.
        await using var compressed = new GZipStream(http.Response.Body, CompressionLevel.Fastest, leaveOpen: true);
        await using var archive = new TarWriter(compressed, leaveOpen: true);
        var bundle = new BundleWriter(archive, mask, node.Time.GetUtcNow(), stop);

        foreach (var (file, contract) in Documents)
            await AddDocumentAsync(bundle, file, routes.Find(contract)!, node.Name, stop);
        if (node.Feed.Current?.View is { } view)
        {
            foreach (var (name, role) in view.Roles)
                await bundle.AddTextAsync($"configuration/roles/{name}.yaml", Viewer.Show(role.Value));
        }
        else
        {
            bundle.AddMissing("roles and other nodes", $"Node {node.Name} has not reached the cluster store.");
        }

        await AddManagementAsync(bundle, stop);
        foreach (var name in logs.Cluster.Nodes.Select(other => other.Name).Union([node.Name]))
        {
            await AddDocumentAsync(
                bundle,
                $"nodes/{name}/settings.json",
                routes.Find(NodesApi.GetSettings)!,
                name,
                stop
            );
            await AddNodeAsync(bundle, name, stop);
        }

        await bundle.FinishAsync(node.Name.Value);
    }

    private async Task AddDocumentAsync(
        BundleWriter bundle,
        string file,
        RequestDelegate handle,
        NodeName about,
        CancellationToken stop
    )
    {
        using var limit = new CancellationTokenSource(Limit, node.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, stop);
        using var body = new MemoryStream();
        var http = new DefaultHttpContext { RequestAborted = either.Token, Response = { Body = body } };
        http.Request.RouteValues["node"] = about.Value;
        http.Features.Set(Viewer);
        try
        {
            await handle(http);
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            bundle.AddMissing(file, "The request timed out.");
            return;
        }

        var json = Encoding.UTF8.GetString(body.ToArray());
        if (http.Response.StatusCode == StatusCodes.Status200OK)
            await bundle.AddJsonAsync(file, json);
        else
            bundle.AddMissing(file, JsonSerializer.Deserialize(json, ApiJson.Default.ApiProblem)!.Detail);
    }

    private async Task AddManagementAsync(BundleWriter bundle, CancellationToken stop)
    {
        if (node.Feed.Current?.View.Roles.ContainsKey(ManagementRole.Name) != true)
            return;

        // All at once, so that a service that does not answer costs one timeout.
        var requests = ManagementDocuments.Select(one => (one.File, management.AskJsonAsync(one.Contract, stop)));
        foreach (var (file, answer) in requests.ToList())
        {
            try
            {
                if (await answer is { } json)
                    await bundle.AddJsonAsync(file, json);
                else
                    bundle.AddMissing(file, "The management service is offline, or runs an earlier release.");
            }
            catch (HoldfastException error)
            {
                bundle.AddMissing(file, error.Message);
            }
        }
    }

    private async Task AddNodeAsync(BundleWriter bundle, NodeName name, CancellationToken stop)
    {
        var directory = $"nodes/{name}";
        var peer = name == node.Name ? null : logs.Cluster.Nodes.FirstOrDefault(other => other.Name == name);
        var events =
            name == node.Name
                ? node.Journal.Last(MaxEvents)
                : await AskAsync($"v1/peer/events?limit={MaxEvents}", ApiJson.Default.IReadOnlyListClusterEvent);
        if (events is null)
        {
            bundle.AddMissing(directory, $"Node {name} cannot be reached, so its events and logs are missing.");
            return;
        }

        // Without their data, which can be a screenshot of a restored machine.
        await bundle.AddAsync<IReadOnlyList<ClusterEvent>>(
            $"{directory}/events.json",
            [.. events.Select(item => item with { Data = null })]
        );
        var size = await AddLogAsync($"{directory}/node.log", null);
        var roles =
            name == node.Name
                ? await logs.Local.ListAsync(stop)
                : await AskAsync(ClusterLogs.PeerPath, PeerJson.Default.IReadOnlyListString);
        if (roles is null)
            bundle.AddMissing($"{directory}/logs", $"Node {name} did not list its logs.");
        foreach (var role in roles ?? [])
        {
            var file = $"{directory}/logs/{new RoleName(role)}.log";
            if (size < MaxLogCharactersPerNode)
                size += await AddLogAsync(file, role);
            else
                bundle.AddMissing(file, "The node's more recent logs have reached the limit of 32 MiB.");
        }

        async Task<int> AddLogAsync(string file, string? role) =>
            await bundle.AddLogAsync(file, await logs.Cluster.AskNodeAsync(name, new(role, LogApi.MaxLines), stop));

        async Task<T?> AskAsync<T>(string path, JsonTypeInfo<T> type) =>
            peer is null ? default : await peers.Client!.TryAskAsync(peer, path, type, Limit, stop);
    }
}
