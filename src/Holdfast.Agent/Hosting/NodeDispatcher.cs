using Holdfast.Agent.Features;
using Holdfast.Contracts;
using Holdfast.Contracts.Nodes;
using Holdfast.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Holdfast.Agent.Hosting;

/// <summary>
/// Serves the contracts of the node API. The socket opens before the machine belongs to a cluster, so each request
/// looks its handler up.
/// </summary>
/// <param name="machine">The endpoints that need no cluster.</param>
/// <param name="cluster">The features' endpoints, which take precedence; null without a cluster.</param>
internal sealed class NodeDispatcher(NodeRoutes machine, Func<NodeRoutes?> cluster)
{
    public void MapSocket(IEndpointRouteBuilder app)
    {
        MapContracts(app, ApiServers.NodeSocket);
        app.Map(ManagementRole.ProxyPath + "/{**path}", http =>
            cluster()?.FindManagementProxy()?.Invoke(http) ?? NodeApi.ProblemAsync(http, Unconfigured())
        );
    }

    public void MapPort(IEndpointRouteBuilder app)
    {
        MapContracts(app, ApiServers.NodePort);
        foreach (var (method, pattern, handle) in cluster()!.Peer)
            _ = method is null ? app.Map(pattern, handle) : app.MapMethods(pattern, [method], handle);
    }

    private static HoldfastException Unconfigured() =>
        new(
            ErrorKind.Conflict,
            "node.unconfigured",
            "This machine does not belong to a cluster yet.",
            "Create one with 'holdfast cluster create', or join one with 'holdfast node join'."
        );

    /// <summary>A change with a parameter or a body that its contract does not name is refused, not ignored.</summary>
    private static async Task ValidateAsync(HttpContext http, Contract contract)
    {
        RequestValidator.ValidateQuery(http.Request.Query, [.. contract.Query.Select(parameter => parameter.Name)]);
        if (contract.RequestType is not null)
            return;

        // The released management service sends an unused "reason", and may outlive its agent during an upgrade.
        var body = await RequestValidator.PeekJsonAsync(http);
        if (contract.Path == JobApi.Run.Path)
            RequestValidator.ValidateFields(body, ApiJson.Default.JobPauseRequest);
        else
            RequestValidator.ValidateEmpty(body);
    }

    private void MapContracts(IEndpointRouteBuilder app, ApiServers server)
    {
        foreach (var contract in ContractCatalog.All.Where(contract => contract.Servers.HasFlag(server)))
            app.MapMethods("/v1" + contract.Path, [contract.Method], http => ServeAsync(http, contract))
                .WithMetadata(contract);
    }

    private async Task ServeAsync(HttpContext http, Contract contract)
    {
        try
        {
            if (contract.Changes)
                await ValidateAsync(http, contract);
        }
        catch (HoldfastException invalid)
        {
            await NodeApi.ProblemAsync(http, invalid);
            return;
        }

        var handle = cluster()?.Find(contract) ?? machine.Find(contract);
        await (handle?.Invoke(http) ?? NodeRoutes.RefuseAsync(http, contract, Unconfigured()));
    }
}
