using System.Net.Http.Json;
using System.Text.Json;
using Holdfast.Agent.Features;
using Holdfast.Agent.Peers;
using Holdfast.Agent.Resources.Vaults;
using Holdfast.Agent.Trust;
using Holdfast.Agent.Vaults;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts;
using Holdfast.Contracts.Fleet;
using Holdfast.Contracts.Http;
using Holdfast.Hosting;
using Holdfast.Store;
using Microsoft.AspNetCore.Http;

namespace Holdfast.Agent.Fleet;

/// <summary>Forwards <see cref="FleetApi"/> to the fleet server, and gives it calendars and logins (ADR 125).</summary>
internal sealed class FleetFeature(NodeContext node, VaultFeature vaults, SealedSecrets secrets)
    : IAgentFeature,
        IDisposable
{
    private const string PeerRoot = "/v1/peer/fleet";
    private static readonly TimeSpan SupplyInterval = TimeSpan.FromSeconds(10);

    private readonly Lazy<HttpClient> _socket = new(() =>
        new(UnixHttp.HandlerFor(FleetServerLink.SocketIn(node.Options.RunDirectory)))
        {
            BaseAddress = new("http://fleet"),
        }
    );

    private readonly Lazy<HttpClient> _peers = new(() => PeerClient.ForNode(node.Local.Keys!, PeerClient.InquiryLimit));

    private ClusterView View =>
        node.Feed.Current?.View ?? throw new StoreUnavailableException("This node has not read the cluster store yet.");

    public void AddLoops(NodeLoops loops) => loops.Add("fleet server", SupplyAsync);

    public void MapEndpoints(NodeRoutes routes)
    {
        foreach (var contract in ContractCatalog.All.Where(one => one.Path.Split('/')[1] == "fleet"))
            routes.MapRaw(contract, http => ForwardAsync(http, contract));
        routes.MapPeer(PeerRoot + "/{**path}", http =>
            SendAsync(http, _socket.Value, "http://fleet/v1/fleet" + TargetBelow(http, PeerRoot))
        );
    }

    public void Dispose()
    {
        foreach (var client in new[] { _socket, _peers }.Where(client => client.IsValueCreated))
            client.Value.Dispose();
    }

    private static RoleSpec? FindRole(ClusterView view) =>
        view
            .Roles.Values.Select(role => role.Value)
            .FirstOrDefault(role => role.Resources.Any(FleetServerType.IsFleetServer));

    private static NodeRecord? OwnerOf(ClusterView view, RoleSpec role) =>
        view.Placements.GetValueOrDefault(role.Name).Value is { IsFree: false, Owner: { } owner }
            ? view.Nodes.GetValueOrDefault(owner).Value
            : null;

    private static string TargetBelow(HttpContext http, string root)
    {
        http.Request.Path.StartsWithSegments(root, out var rest);
        return rest.ToUriComponent() + http.Request.QueryString;
    }

    private static HoldfastException Unavailable(string reason) =>
        new(
            ErrorKind.Unavailable,
            "fleet.server-unavailable",
            $"The fleet server is not available: {reason}",
            "See its role in 'holdfast cluster status'."
        );

    internal static async Task SendAsync(HttpContext http, HttpClient client, string url)
    {
        var stop = http.RequestAborted;
        using var request = new HttpRequestMessage(new(http.Request.Method), url);
        if (!HttpMethods.IsGet(http.Request.Method))
            request.Content = new StreamContent(http.Request.Body)
            {
                Headers = { ContentType = new("application/json") },
            };
        try
        {
            using var response = await client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, stop);
            var type = response.Content.Headers.ContentType;
            if (!response.IsSuccessStatusCode && type?.MediaType != "application/problem+json")
                throw Unavailable($"its node answered {(int)response.StatusCode}.");
            (http.Response.StatusCode, http.Response.ContentType) = ((int)response.StatusCode, type?.ToString());
            await Copying.AtOnceAsync(await response.Content.ReadAsStreamAsync(stop), http.Response.Body, stop);
        }
        catch (Exception error) when (error is HttpRequestException or IOException or OperationCanceledException)
        {
            if (!http.Response.HasStarted && !stop.IsCancellationRequested)
                throw Unavailable(
                    error switch
                    {
                        OperationCanceledException => "its node did not answer.",
                        HttpRequestException { HttpRequestError: HttpRequestError.ConnectionError } =>
                            "it is still starting, or it or its node has stopped. Try again.",
                        _ => error.Message,
                    }
                );
            http.Abort(); // Half a download must not look complete.
        }
    }

    private async Task ForwardAsync(HttpContext http, Contract contract)
    {
        var view = View;
        if (FindRole(view) is not { } role)
        {
            var empty =
                contract.Path == FleetApi.Get.Path
                    ? new FleetStatus(null, [])
                    : throw new HoldfastException(
                        ErrorKind.NotFound,
                        "fleet.no-server",
                        "The cluster has no fleet server.",
                        "Add a resource of type fleet-server to a role."
                    );
            await NodeApi.AnswerAsync(http, FleetJson.Default.FleetStatus, () => Task.FromResult(empty));
            return;
        }

        var owner = OwnerOf(view, role) ?? throw Unavailable($"role {role.Name} is not running.");
        if (contract.Path == FleetApi.RotateSecret.Path)
        {
            // The store has every secret before the server does, so the directory opens whatever fails next.
            var secret = await secrets.AppendRandomAsync(FleetServerType.SecretName, http.RequestAborted);
            http.Request.Body = new MemoryStream(
                JsonSerializer.SerializeToUtf8Bytes(
                    new FleetSecretRotation(secret),
                    FleetJson.Default.FleetSecretRotation
                )
            );
        }

        var target = TargetBelow(http, "/v1/fleet");
        if (owner.Name == node.Name)
            await SendAsync(http, _socket.Value, "http://fleet/v1/fleet" + target);
        else
            await SendAsync(
                http,
                _peers.Value,
                new UriBuilder("https", owner.Address, owner.ApiPort, PeerRoot).Uri + target
            );
    }

    private async Task SupplyAsync(CancellationToken cancellationToken)
    {
        IReadOnlyList<string> names = [];
        while (true)
        {
            await Task.Delay(SupplyInterval, node.Time, cancellationToken);
            if (node.Feed.Current?.View is not { } view || FindRole(view) is not { } role)
                continue;
            if (OwnerOf(view, role)?.Name != node.Name)
                continue;
            try
            {
                var sent = names;
                names = await SendClusterDataAsync(view, sent, cancellationToken);
                if (!names.SequenceEqual(sent))
                    await SendClusterDataAsync(view, names, cancellationToken);
            }
            catch (Exception error) when (error is HttpRequestException or StoreUnavailableException)
            {
                // The cluster's status shows that the server or the store is down.
            }
        }
    }

    private async Task<IReadOnlyList<string>> SendClusterDataAsync(
        ClusterView view,
        IReadOnlyList<string> names,
        CancellationToken stop
    )
    {
        var data = new FleetClusterData(
            [.. view.Calendars.Values.Select(calendar => calendar.Value)],
            await vaults.Logins.FindAsync(names, stop)
        );
        var (path, json) = (FleetServerLink.ClusterDataPath, FleetJson.Default);
        using var response = await _socket.Value.PutAsJsonAsync(path, data, json.FleetClusterData, stop);
        return (await response.EnsureSuccessStatusCode().Content.ReadFromJsonAsync(json.FleetLoginNames, stop))!.Names;
    }
}
