using System.Text.Json;
using Holdfast.Agent.Access;
using Holdfast.Agent.Features;
using Holdfast.Agent.Peers;
using Holdfast.Agent.Resources.VirtualMachines;
using Holdfast.Agent.Roles;
using Holdfast.Cluster.Migration;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Contracts;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Vms;
using Holdfast.Hosting;
using Holdfast.Store;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Holdfast.Agent.Vms;

/// <summary>Serves <see cref="VmApi"/> on any node, by asking the guest's owner (ADR 117).</summary>
internal sealed class VmFeature(NodeContext node, RoleFeature roles, PeerFeature peers) : IAgentFeature
{
    private const string PeerRoot = "v1/peer/vms";

    private readonly LocalGuests _guests = new(roles.GuestBackups, node.Time);
    private readonly GuestConsoles _consoles = new();

    private ClusterView View =>
        node.Feed.Current?.View ?? throw new StoreUnavailableException("This node has not read the cluster store yet.");

    public void MapEndpoints(NodeRoutes routes)
    {
        routes.Map(VmApi.Get, http => OnOwnerAsync(http, "status", new Done(""), () => DescribeAsync(http)));
        routes.Map(VmApi.Resize, (http, request) =>
            OnOwnerAsync(http, "resize", request, () => ResizeAsync(http, request))
        );
        MapConsole(VmApi.Serial, GuestConsoles.Serial);
        MapConsole(VmApi.Screen, GuestConsoles.Screen);

        routes.MapPeer($"POST /{PeerRoot}/{{role}}/status", ContractJson.Of<VmStatus>, DescribeAsync);
        routes.MapPeer($"POST /{PeerRoot}/{{role}}/resize", ContractJson.Of<Done>, async http =>
            await ResizeAsync(http, await NodeApi.BodyAsync(http, ContractJson.Of<VmResizeRequest>()))
        );

        void MapConsole(Contract contract, string console)
        {
            routes.MapRaw(contract, ConsoleWebSocket.Require(http => ServeClientAsync(http, console), node.Loggers));
            routes.MapPeer($"GET /{PeerRoot}/{{role}}/{console}", http => ServePeerAsync(http, console));
        }
    }

    private Task<VmStatus> DescribeAsync(HttpContext http) =>
        _guests.DescribeAsync(FindLocal(http.Role()), http.RequestAborted);

    private async Task<Done> ResizeAsync(HttpContext http, VmResizeRequest request) =>
        new(await _guests.ResizeAsync(FindLocal(http.Role()), request, http.RequestAborted));

    private async Task<T> OnOwnerAsync<TRequest, T>(
        HttpContext http,
        string action,
        TRequest request,
        Func<Task<T>> here
    )
    {
        var (role, owner) = (http.Role(), Find(http.Role()).Owner);
        if (owner.Name == node.Name)
            return await here();
        try
        {
            var (path, type) = ($"{PeerRoot}/{role}/{action}", ContractJson.Of<TRequest>());
            var answer = await peers.Client!.PostForBytesAsync(owner, path, request, type, http.RequestAborted);
            return JsonSerializer.Deserialize(answer, ContractJson.Of<T>())!;
        }
        catch (HoldfastException error) when (error.Code == "node.answer")
        {
            throw new HoldfastException(
                error.Kind,
                error.Code,
                $"The guest of {role} runs on {owner.Name}. {error.Message}",
                "If that node runs an earlier release, finish the rolling upgrade. Otherwise see its log."
            );
        }
    }

    private async Task ServeClientAsync(HttpContext http, string console)
    {
        var (role, owner) = (http.Role(), Find(http.Role()).Owner);
        if (owner.Name == node.Name)
        {
            await _consoles.UseAsync(FindLocal(role), console, RelayAsync, http.RequestAborted);
            return;
        }

        await using var peer = await peers.Client!.UpgradeAsync(
            owner,
            $"{PeerRoot}/{role}/{console}",
            http.RequestAborted
        );
        await RelayAsync(peer);

        // The audit's own event follows only when the session has ended.
        Task RelayAsync(Stream guest)
        {
            var caller = http.Features.GetRequiredFeature<Caller>();
            var message = $"{caller.Who} from {caller.From} opened the {console} console of {role} on {owner.Name}.";
            node.Journal.Add("role.console-opened", message, role.Value);
            return ConsoleWebSocket.RelayAsync(http, guest, node.Time);
        }
    }

    private Task ServePeerAsync(HttpContext http, string console)
    {
        if (http.Features.Get<IHttpUpgradeFeature>() is not { IsUpgradableRequest: true } upgrade)
        {
            http.Response.StatusCode = StatusCodes.Status426UpgradeRequired;
            return Task.CompletedTask;
        }

        return _consoles.UseAsync(FindLocal(http.Role()), console, RelayAsync, http.RequestAborted);

        async Task RelayAsync(Stream guest) =>
            await StreamRelay.RunAsync(await PeerUpgrade.AcceptAsync(http, upgrade), guest, http.RequestAborted);
    }

    private LocalGuest FindLocal(RoleName role)
    {
        var (resource, placement, owner) = Find(role);
        if (owner.Name != node.Name)
            throw LocalGuest.NotRunning(role);
        var files = GuestUnit.FilesOf(node.Options.RunDirectory, node.Name, $"{role}/{resource.Name}");
        var isMigrating = placement.Migration?.IsPending() == true || MigrationRules.IsHandedOver(placement);
        return new(role, node.Name, resource, files, isMigrating);
    }

    private (ResourceSpec Resource, Placement Placement, NodeRecord Owner) Find(RoleName role)
    {
        var view = View;
        if (!view.Roles.TryGetValue(role, out var spec))
            throw NearestName.NotFound("role", role.Value, view.Roles.Keys.Select(name => name.Value));
        var resource = spec.Value.Resources.FirstOrDefault(one => one.Type == VirtualMachineRoles.ResourceType)
            ?? throw new HoldfastException(
                ErrorKind.Invalid,
                "vm.not-a-vm",
                $"Role {role} has no virtual-machine resource.",
                "For a VM that was started from a snapshot, see 'holdfast recovery show'."
            );
        return
            view.Placements.GetValueOrDefault(role).Value is { IsFree: false, Owner: { } name } placement
            && view.Nodes.TryGetValue(name, out var owner)
            ? (resource, placement, owner.Value)
            : throw LocalGuest.NotRunning(role);
    }
}
