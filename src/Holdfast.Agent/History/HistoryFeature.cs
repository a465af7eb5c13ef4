using Holdfast.Agent.Features;
using Holdfast.Agent.Operations;
using Holdfast.Agent.Peers;
using Holdfast.Agent.Roles;
using Holdfast.Contracts;
using Holdfast.Contracts.History;
using Microsoft.AspNetCore.Http;
using static Holdfast.Hosting.NodeApi;

namespace Holdfast.Agent.History;

/// <summary>Gives the management service the SQLite history of any node, and its login for a database role.</summary>
internal sealed class HistoryFeature(
    NodeContext node,
    OperationsFeature operations,
    RoleFeature roles,
    PeerFeature peers
) : IAgentFeature
{
    private const string PeerPath = "v1/peer/history";
    private readonly LocalHistoryFile _file = new(node.Options.StateDirectory);

    private HistoryDatabases Databases =>
        field ??= new(() => operations.Cluster.Situation().View, roles.DatabaseSecrets);

    public void MapEndpoints(NodeRoutes routes)
    {
        routes.Map(HistoryStorageApi.GetFile, DescribeFileAsync);
        routes.MapFile(HistoryStorageApi.ReadFile, ReadFileAsync);
        routes.Map(HistoryStorageApi.GetLogin, http => Databases.GetLoginAsync(http.Role(), http.RequestAborted));
        routes.Map(HistoryStorageApi.CreateAccount, http =>
            Databases.CreateAccountAsync(http.Role(), http.RequestAborted)
        );

        routes.MapPeer(
            $"GET /{PeerPath}/file",
            () => RestJson.Default.HistoryFile,
            _ => Task.FromResult(_file.Describe())
        );
        routes.MapPeer($"POST /{PeerPath}/file/read", http =>
            BytesAsync(http, async () =>
                await _file.ReadAsync(await BodyAsync(http, RestJson.Default.HistoryFileRange), http.RequestAborted)
            )
        );
    }

    private async Task<HistoryFile> DescribeFileAsync(HttpContext http)
    {
        var owner = operations.Cluster.FindNode(http.Node()).Value;
        if (peers.ClientFor(owner) is not { } client)
            return _file.Describe();
        var type = RestJson.Default.HistoryFile;
        return await client.TryAskAsync(owner, $"{PeerPath}/file", type, PeerClient.InquiryLimit, http.RequestAborted)
            ?? throw new HoldfastException(
                ErrorKind.Unavailable,
                "node.unreachable",
                $"Node {owner.Name} is not responding, or runs an older version.",
                "Its history is imported when it responds."
            );
    }

    private Task<byte[]> ReadFileAsync(HttpContext http, HistoryFileRange range)
    {
        var owner = operations.Cluster.FindNode(http.Node()).Value;
        var type = RestJson.Default.HistoryFileRange;
        return peers.ClientFor(owner) is { } client
            ? client.PostForBytesAsync(owner, $"{PeerPath}/file/read", range, type, http.RequestAborted)
            : _file.ReadAsync(range, http.RequestAborted);
    }
}
