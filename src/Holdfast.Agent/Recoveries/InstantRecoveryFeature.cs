using System.Collections.Concurrent;
using Holdfast.Agent.Access;
using Holdfast.Agent.Features;
using Holdfast.Agent.Operations;
using Holdfast.Agent.Peers;
using Holdfast.Agent.Status;
using Holdfast.Agent.Vaults;
using Holdfast.Cluster.Nodes;
using Holdfast.Contracts.Recoveries;
using Holdfast.Hosting;
using Microsoft.AspNetCore.Http;

namespace Holdfast.Agent.Recoveries;

/// <summary>Lists the mounts, instant restores, iSCSI targets and virtual machines, and controls them.</summary>
internal sealed class InstantRecoveryFeature(
    NodeContext node,
    OperationsFeature operations,
    VaultFeature vaults,
    StatusFeature status,
    PeerFeature peers
) : IAgentFeature
{
    private static readonly TimeSpan UseEventInterval = TimeSpan.FromMinutes(10);

    private readonly ConcurrentDictionary<string, DateTimeOffset> _recordedUses = new();
    private readonly RecoveryNodes _nodes = new(
        new(node.Options.RunDirectory, vaults.Logins, node.Journal, node.Time),
        operations.Cluster,
        peers.ClientFor
    );

    public void MapEndpoints(NodeRoutes routes)
    {
        var lifecycle = new RecoveryLifecycle(operations.Cluster, status.Report, _nodes, node.Time);
        _nodes.MapEndpoints(routes);
        routes.Map(RecoveryApi.List, http => ListAsync(onlyNode: null, http.RequestAborted));
        routes.Map(RecoveryApi.Get, http => FindAsync(http));
        routes.Map(RecoveryApi.Stop, async http =>
            await lifecycle.StopAsync(await FindAsync(http), http.RequestAborted)
        );
        routes.Map(RecoveryApi.Resume, async http =>
            await lifecycle.ResumeAsync(await FindAsync(http), http.RequestAborted)
        );
        routes.Map(RecoveryApi.Discard, async (http, request) =>
            await lifecycle.DiscardAsync(await FindAsync(http), request, http.RequestAborted)
        );
        routes.MapRaw(RecoveryApi.Screen, WriteScreenAsync);
        routes.Map(RecoveryApi.SendKeys, (http, request) => SendKeysAsync(http, request));
        routes.Map(RecoveryApi.Backup, async (http, request) =>
            await _nodes.StartBackupAsync(await FindAsync(http), request, http.RequestAborted)
        );
        routes.Map(RecoveryApi.Mirror, (http, request) => StartMirrorAsync(http, request, lifecycle));
        routes.Map(RecoveryApi.FinishMirror, (http, request) =>
            SendAsync(http, new RecoveryCommand.FinishMirror(request.Disk, request.Cancel))
        );
    }

    /// <summary>Asks the nodes in parallel. One that is down is not waited for.</summary>
    private async Task<RecoveryList> ListAsync(string? onlyNode, CancellationToken cancellationToken)
    {
        var (view, seen) = operations.Cluster.Situation();
        var reports = await Task.WhenAll(
            status
                .Report.Nodes(view, seen, storeLeader: null)
                .Where(one => one.Kind != NodeKind.Witness && one.State != "away")
                .Where(one => onlyNode is null || one.Name == onlyNode)
                .Select(async one =>
                    (one.Name, one.State == "down" ? null : await _nodes.TryListAsync(one.Name, cancellationToken))
                )
        );
        var roles = view
            .Roles.Values.Select(role => role.Value)
            .Where(role => role.Resources.Any(resource => RecoveryResources.KindOf(resource.Type) is not null))
            .Select(role => (role, status.Report.Role(view, seen, role.Name)));
        return RecoveryInventory.Join(roles, reports.ToDictionary(), operations.Cluster.Format);
    }

    // A screen is polled, so for ROLE.RESOURCE only the owner is asked.
    private async Task<RecoveryInfo> FindAsync(HttpContext http)
    {
        var name = NodeApi.Part(http, "recovery");
        var (view, seen) = operations.Cluster.Situation();
        var owner = view
            .Roles.Values.Select(role => role.Value)
            .Where(role => name.StartsWith($"{role.Name}.", StringComparison.Ordinal))
            .Where(role => role.Resources.Any(resource => name == $"{role.Name}.{resource.Name}"))
            .Select(role => status.Report.Role(view, seen, role.Name).Owner)
            .FirstOrDefault();
        return (await ListAsync(owner, http.RequestAborted)).Find(name);
    }

    private async Task<string> SendAsync(HttpContext http, RecoveryCommand command) =>
        (await _nodes.SendAsync(await FindAsync(http), command, http.RequestAborted)).Message ?? "Done.";

    private async Task<string> StartMirrorAsync(
        HttpContext http,
        MirrorDiskRequest request,
        RecoveryLifecycle lifecycle
    )
    {
        if (request.Target?.StartsWith('/') != true || request.Target.Any(char.IsControl))
        {
            throw new HoldfastException(
                ErrorKind.Invalid,
                "request.invalid",
                "target: must be an absolute path on the recovery's node.",
                "Nothing was changed."
            );
        }

        var recovery = await FindAsync(http);
        lifecycle.RequireSharedTarget(recovery, request.Target);
        var command = new RecoveryCommand.Mirror(request.Disk, request.Target, request.Overwrite);
        return (await _nodes.SendAsync(recovery, command, http.RequestAborted)).Message ?? "Done.";
    }

    private async Task WriteScreenAsync(HttpContext http)
    {
        var recovery = await FindAsync(http);
        var reply = await _nodes.SendAsync(recovery, new RecoveryCommand.Screenshot(), http.RequestAborted);
        RecordUse(http, recovery, "recovery.screen-viewed", "viewed the screen");
        http.Response.ContentType = RecoveryApi.Screen.ResponseMediaType;
        await http.Response.Body.WriteAsync(reply.Png, http.RequestAborted);
    }

    private async Task<string> SendKeysAsync(HttpContext http, SendKeysRequest request)
    {
        var recovery = await FindAsync(http);
        RecordUse(http, recovery, "recovery.keyboard-used", "used the keyboard");
        await _nodes.SendAsync(recovery, new RecoveryCommand.SendKeys(request.Text, request.Keys), http.RequestAborted);
        return $"Sent the keys to {recovery.Name}.";
    }

    /// <summary>Records who uses a virtual machine, and never what they type.</summary>
    private void RecordUse(HttpContext http, RecoveryInfo recovery, string kind, string action)
    {
        var now = node.Time.GetUtcNow();
        foreach (var expired in _recordedUses.Where(use => now - use.Value >= UseEventInterval))
            _recordedUses.TryRemove(expired);
        var message = $"{http.Features.Get<Caller>()?.Who} {action} of {recovery.Name}.";
        if (_recordedUses.TryAdd(message, now))
            node.Journal.Add(kind, message, recovery.Role, recovery.Resource);
    }
}
