using System.Text.Json;
using Holdfast.Agent.Features;
using Holdfast.Agent.Operations;
using Holdfast.Agent.Peers;
using Holdfast.Agent.Resources.MountPoints;
using Holdfast.Agent.Resources.Services;
using Holdfast.Cluster.Nodes;
using Holdfast.Contracts;
using Holdfast.Contracts.Nodes;
using Holdfast.Hosting;

namespace Holdfast.Agent.Services;

/// <summary>Guards the systemd units and mount points of roles, and serves <see cref="ServiceApi"/>.</summary>
internal sealed class ServiceFeature(NodeContext node, OperationsFeature operations, PeerFeature peers) : IAgentFeature
{
    private const string InspectPath = "v1/peer/services/inspect";
    private const string DisablePath = "v1/peer/services/disable";

    private readonly LocalServices _local = new(node.Name, node.Time, node.Journal);

    public void AddLoops(NodeLoops loops)
    {
        // A development node would remove the gates of a real node on the same machine, and leave its locks behind.
        if (!Environment.IsPrivilegedProcess || node.Options.Development)
            return;
        var reporter = new ServiceReporter(node.Name, node.Registry, node.Feed, node.Journal);
        var mountPoints = new MountPointMonitor(
            node.Name,
            node.Feed,
            new(node.Options.StateDirectory),
            reporter.PublishMountPointsAsync,
            () => (node.Condition.LeftBehind ?? node.Condition.Excluded) is not null,
            node.Journal,
            node.Time
        );
        loops.Add("mount points", mountPoints.RunAsync);
        if (Systemd.IsRunning)
            loops.Add(
                "service check",
                new ServiceMonitor(node.Name, reporter, node.Feed, node.Time, node.Journal).RunAsync
            );
    }

    public void MapEndpoints(NodeRoutes routes)
    {
        OwnerComparison.MapEndpoints(routes, node.Name);
        routes.Map(ServiceApi.Inspect, (http, request) => InspectAsync(request, http.RequestAborted));
        routes.Map(ServiceApi.Disable, (http, request) => DisableAsync(request, http.RequestAborted));
        foreach (var path in (string[])[InspectPath, DisablePath])
        {
            routes.MapPeer(
                $"POST /{path}",
                () => PeerJson.Default.PeerService,
                async http =>
                    await RunHereAsync(
                        path,
                        await NodeApi.BodyAsync(http, ContractJson.Of<ServiceRequest>()),
                        http.RequestAborted
                    )
            );
        }
    }

    private async Task<ServiceInspection> InspectAsync(ServiceRequest request, CancellationToken cancellationToken)
    {
        var nodes = request.Nodes is { Count: > 0 } named
            ? named
            : operations
                .Cluster.Situation()
                .View.Nodes.Values.Where(one => one.Value is { Kind: NodeKind.Member, Intent: not NodeIntent.Evicted })
                .Select(one => one.Value.Name.Value);
        var proposal = ServiceProposal.Of(
            await Task.WhenAll(
                nodes
                    .Distinct()
                    .Select(async name => (name, await RunOnAsync(name, InspectPath, request, cancellationToken)))
            )
        );
        return operations.Cluster.Format >= ServiceResourceType.NewKeysFormat
            ? proposal
            : proposal with
            {
                CommandProbe = null,
            };
    }

    private async Task<string> DisableAsync(ServiceRequest request, CancellationToken cancellationToken)
    {
        // Nothing is stopped unless every node responds and can run the service.
        var (unit, nodes, _, _) = await InspectAsync(request, cancellationToken);
        List<string> done = [];
        foreach (var name in nodes)
        {
            try
            {
                await RunOnAsync(name, DisablePath, request, cancellationToken);
                done.Add(name);
            }
            catch (HoldfastException error) when (done.Count > 0)
            {
                throw new HoldfastException(error.Kind, error.Code, $"{error.Message} {Summary()}", error.Hint, error);
            }
        }

        return done.Count > 0 ? Summary() : $"{unit} is already stopped and disabled.";

        string Summary() => $"{unit} was stopped and disabled on {string.Join(", ", done)}.";
    }

    private async Task<PeerService> RunOnAsync(
        string name,
        string path,
        ServiceRequest request,
        CancellationToken cancellationToken
    )
    {
        var target = operations.Cluster.FindNode(new(name)).Value;
        if (peers.ClientFor(target) is not { } client)
            return await RunHereAsync(path, request, cancellationToken);
        var answer = await client.PostForBytesAsync(
            target,
            path,
            request,
            ContractJson.Of<ServiceRequest>(),
            cancellationToken
        );
        return JsonSerializer.Deserialize(answer, PeerJson.Default.PeerService)!;
    }

    private Task<PeerService> RunHereAsync(string path, ServiceRequest request, CancellationToken cancellationToken) =>
        path == DisablePath
            ? _local.DisableAsync(request.Service ?? "", cancellationToken)
            : _local.InspectAsync(request.Service ?? "", cancellationToken);
}
