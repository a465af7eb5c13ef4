using Holdfast.Agent.Events;
using Holdfast.Agent.Failsafe;
using Holdfast.Agent.Features;
using Holdfast.Agent.Local;
using Holdfast.Agent.Operations;
using Holdfast.Agent.Peers;
using Holdfast.Agent.Resources.Drbd;
using Holdfast.Cluster.Nodes;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.ReplicatedDisks;
using Microsoft.AspNetCore.Http;
using static Holdfast.Hosting.NodeApi;

namespace Holdfast.Agent.Membership;

/// <summary>The operations that change a node.</summary>
internal sealed class NodeEndpoints(
    ClusterOperations operations,
    Admission admission,
    CertificateKeeper certificates,
    NodeSettingsOperations settings,
    NodeProbe probe,
    BusyDiskCheck busyDisks,
    Func<NodeRecord, PeerClient?> clientFor,
    EventJournal journal
)
{
    public void Map(NodeRoutes routes)
    {
        routes.Map(NodesApi.Pause, http =>
            SetIntentAsync(http, NodeIntent.Paused, "is paused: it keeps its roles and accepts no new ones")
        );
        routes.Map(NodesApi.Resume, http => SetIntentAsync(http, NodeIntent.Active, "accepts roles again"));
        routes.Map(NodesApi.Drain, DrainAsync);
        routes.Map(NodesApi.Evict, http => admission.EvictAsync(http.Node(), http.RequestAborted));
        routes.Map(NodesApi.Revoke, http => admission.RevokeNodeAsync(http.Node(), http.RequestAborted));
        routes.Map(NodesApi.ConfirmDown, ConfirmDownAsync);
        routes.Map(NodesApi.RenewCertificate, RenewAsync);
        routes.Map(NodesApi.GetSettings, http => settings.Show(http.Node()));
        routes.MapRaw(NodesApi.PutSettings, http => DoneAsync(http, () => PutSettingsAsync(http)));
        routes.MapPeer("POST /v1/peer/renew", http =>
            DoneAsync(http, () => certificates.RenewAsync(http.RequestAborted))
        );
    }

    private async Task<string> DrainAsync(HttpContext http)
    {
        await busyDisks.BeforeDrainAsync(http);
        var outcome = await SetIntentAsync(http, NodeIntent.Draining, "is being drained");
        var disks = DiskStatus.All(operations.Situation().View);
        return string.Join(' ', DiskNotes.ForDrain(disks, http.Node().Value).Prepend(outcome));
    }

    private async Task<string> SetIntentAsync(HttpContext http, NodeIntent intent, string outcome)
    {
        var node = http.Node();
        await operations.UpdateNodeAsync(
            node,
            record =>
                record with
                {
                    Intent = intent,
                    ShuttingDown = false,
                    Quarantine = intent == NodeIntent.Active ? null : record.Quarantine,
                    Losses = intent == NodeIntent.Active ? [] : record.Losses,
                },
            CancellationToken.None // A drain may have ended the caller's own shell.
        );
        journal.Add($"node.{intent.ToString().ToLowerInvariant()}", $"Node {node} {outcome}.");
        return $"Node {node} {outcome}.";
    }

    private async Task<string> ConfirmDownAsync(HttpContext http)
    {
        var nodes = operations.Situation().View.Nodes.Values.Select(node => node.Value);
        if (
            await probe.FindAsync(nodes.Where(node => node.Name == http.Node()), http.RequestAborted)
            is [var sighting, ..]
        )
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "node.still-up",
                $"Node {http.Node()} is running: it answers at {sighting.Address}.",
                "Power it off and try again, or restore its connection to the cluster."
            );
        }

        await operations.ConfirmDownAsync(http.Node(), http.RequestAborted);
        return $"Node {http.Node()} is confirmed down; its roles can start on other nodes.";
    }

    private async Task<string> RenewAsync(HttpContext http)
    {
        var node = operations.FindNode(http.Node()).Value;
        if (clientFor(node) is not { } peer)
            return await certificates.RenewAsync(http.RequestAborted);
        try
        {
            return await peer.RenewAsync(node, http.RequestAborted);
        }
        catch (HoldfastException error) when (error.Kind == ErrorKind.Unavailable)
        {
            if (await PeerExpiry.FindAsync(node.Address, node.ApiPort, http.RequestAborted) is not { } end)
                throw;
            throw new HoldfastException(
                ErrorKind.Unavailable,
                CertificateExpiry.Code,
                $"The certificate of node {node.Name} expired at {Phrases.Instant(end)}.",
                $"To renew it, {CertificateExpiry.TokenAdvice(node.Name.Value)}",
                error
            );
        }
    }

    // The settings have a reader of their own, which accepts sizes as text and reports every mistake.
    private async Task<string> PutSettingsAsync(HttpContext http) =>
        await settings.PutAsync(
            http.Node(),
            await NodeRoutes.ReadAsync<System.Text.Json.JsonElement>(http),
            http.RequestAborted
        );
}
