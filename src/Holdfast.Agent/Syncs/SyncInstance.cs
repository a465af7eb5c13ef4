using System.Security.Cryptography;
using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Syncs;
using Holdfast.Store;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Syncs;

/// <summary>Where an endpoint is, and whether a session can use it.</summary>
/// <param name="Node">Its machine; null if its role has no owner.</param>
/// <param name="MayRun">Whether that machine is to run its worker.</param>
/// <param name="Worker">The record of the current worker, if there is one.</param>
/// <param name="Reason">Why it is unavailable, or its worker's problem.</param>
internal sealed record EndpointLocation(NodeName? Node, bool MayRun, EndpointRecord? Worker, string? Reason);

/// <summary>A sync or a trial in one view of the cluster. It decides where workers run and whom they trust.</summary>
/// <param name="Id">The sync's name, or the trial's ID.</param>
internal sealed record SyncInstance(ClusterView View, string Id, RoleName Name, SyncSpec Spec, TrialRecord? Trial)
{
    /// <summary>Starts the ID of a trial. No sync's name has an underscore.</summary>
    public const string TrialPrefix = "trial_";

    /// <summary>Gets a digest of the specification. A worker with another one is not admitted.</summary>
    public string Digest =>
        field ??= Convert.ToHexStringLower(
            SHA256.HashData(RegistryJson.Encode(Spec, RegistryJson.Default.SyncSpec).Span),
            0,
            16
        );

    /// <summary>Gets the node that is to run the session.</summary>
    public NodeName? SessionNode => Trial?.SessionNode ?? (Placement is { IsFree: false } placed ? placed.Owner : null);

    public Epoch PlacementEpoch => Placement?.Epoch ?? Epoch.None;

    /// <summary>Gets the condition under which <see cref="SessionNode"/> still owns the session.</summary>
    public StoreCondition Ownership =>
        Trial is null
            ? new(RegistryKeys.Placement(Name), View.Placements.GetValueOrDefault(Name).Revision)
            : new(RegistryKeys.SyncTrials + Id, View.SyncTrials[Id].Revision);

    /// <summary>Gets the record of the latest session, which may have ended.</summary>
    public Versioned<SessionRecord> Stored => View.SyncSessions.GetValueOrDefault(Id);

    /// <summary>Gets the record of the session that the endpoints are to connect to.</summary>
    public SessionRecord? LiveSession =>
        Stored.Value is { Listening: true } session
        && (session.Node, session.Placement) == (SessionNode, PlacementEpoch)
        && WhyAway(session.Node) is null
        && (Trial is not null || View.Ledgers.GetValueOrDefault(Name).Value?.Open is { State: JobState.Running })
            ? session
            : null;

    private Placement? Placement => Trial is null ? View.Placements.GetValueOrDefault(Name).Value : null;

    /// <summary>The syncs and trials whose workers are to run.</summary>
    public static IEnumerable<SyncInstance> Active(ClusterView view) =>
        view.Syncs()
            .Select(role => role.Name.Value)
            .Concat(view.SyncTrials.Keys)
            .Select(id => FindActive(view, id))
            .OfType<SyncInstance>();

    public static SyncInstance? FindActive(ClusterView view, string id)
    {
        if (view.SyncTrials.TryGetValue(id, out var trial))
            return new(view, id, trial.Value.Sync, trial.Value.Spec, trial.Value);
        return
            EntityName.IsValid(id)
            && view.Roles.GetValueOrDefault(new RoleName(id)).Value
                is { Sync: not null, Desired: DesiredState.Online, Deleting: false } role
            && !ClusterStop.Covers(view, role.Name)
            ? Of(view, role)
            : null;
    }

    public static SyncInstance Of(ClusterView view, RoleSpec role) =>
        new(view, role.Name.Value, role.Name, role.Sync!, null);

    public string IdOf(SyncEndpointSpec endpoint) => $"{Id}.{endpoint.Name}";

    public EndpointLocation Locate(SyncEndpointSpec endpoint)
    {
        var (found, obstacle) = endpoint.Role is { } role ? Follow(role) : (endpoint.Node, null);
        if (found is not { } node)
            return new(null, false, null, obstacle);
        if ((WhyAway(node) ?? obstacle) is { } reason)
            return new(node, false, null, reason);
        return
            View.SyncEndpoints.GetValueOrDefault(IdOf(endpoint)).Value is { } worker
            && (worker.Node, worker.Incarnation, worker.SpecDigest)
                == (node, View.Leases[node].Value.Incarnation, Digest)
            ? new(node, true, worker, worker.Problem)
            : new(node, true, null, $"its worker is starting on {node}");
    }

    private string? WhyAway(NodeName node) =>
        View.Nodes.GetValueOrDefault(node).Value switch
        {
            null or { Intent: NodeIntent.Evicted } => $"node {node} is no longer part of the cluster",
            _ when View.IsThere(node) => null,
            { Kind: NodeKind.Client } => $"client machine {node} is away",
            _ => $"node {node} is down",
        };

    private (NodeName? Owner, string? Obstacle) Follow(RoleName name)
    {
        if (View.Roles.GetValueOrDefault(name).Value is not { } role)
            return (null, $"role {name} does not exist");
        var placement = View.Placements.GetValueOrDefault(name).Value;
        if (placement is not { IsFree: false, Owner: { } owner })
        {
            var state =
                placement is { Phase: PlacementPhase.Failed } ? "has failed"
                : role.Desired == DesiredState.Offline ? "is offline"
                : "has no owner";
            return (null, $"role {name} {state}");
        }

        if (placement.Phase != PlacementPhase.Assigned)
            return (owner, $"role {name} is leaving {owner}");
        var status = View.Statuses.GetValueOrDefault(name).Value;
        if (status is null || (status.Node, status.Epoch) != (owner, placement.Epoch))
            return (owner, $"role {name} is starting on {owner}");
        return status is { State: OnlineState.Online, GivenUp: false }
            ? (owner, null)
            : (owner, $"role {name} is not online on {owner}: {status.Reason.TrimEnd('.')}");
    }
}
