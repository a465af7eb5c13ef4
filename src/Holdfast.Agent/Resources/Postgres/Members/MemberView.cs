using Holdfast.Agent.Resources.Addresses;
using Holdfast.Agent.Resources.Postgres.Server;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Replication;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;

namespace Holdfast.Agent.Resources.Postgres.Members;

/// <summary>What one cut of the store says to one member. Pure.</summary>
internal sealed record MemberView(
    ClusterView Cluster,
    RoleSpec Spec,
    PostgresSettings Settings,
    NodeName Node,
    bool InMaintenance
)
{
    public RoleName Role => Spec.Name;

    public ReplicationSpec Replication => Spec.Replication!;

    public long SpecRevision => Cluster.Roles[Role].Revision;

    public ReplicationRecord? Record => Cluster.ReplicationOf(Role);

    /// <summary>Gets the role's placement; its value is null before the first.</summary>
    public Versioned<Placement> Placement => Cluster.Placements.GetValueOrDefault(Role);

    public IEnumerable<NodeName> Others => Spec.PossibleOwners.Where(node => node != Node);

    /// <summary>Gets the recorded primary, unless that is this member.</summary>
    public Upstream? Upstream => Record is { } record ? UpstreamOn(record.Primary.Node) : null;

    /// <summary>Gets the primary to clone or rewind from: it must be running, and its record must not be stale.</summary>
    public SourceServer? Source =>
        Upstream is { } primary
        && Cluster.PrimaryReportOf(Role) is { } running
        && !PromotionRules.IsStale(Cluster, Role, Record!)
            ? new(primary.Node, primary.Host, Record!.SystemId, Record.Timeline)
            {
                Major = running.Version is { } version ? ServerSample.MajorOf(version) : null,
                DiscardedCopy = Record.Discarded.FirstOrDefault(copy => copy.Node == Node)?.Id,
            }
            : null;

    /// <summary>
    /// Returns <see cref="Source"/> for a comparison, rewind or clone. Unlike that, it is not comparable by value.
    /// </summary>
    public SourceServer SourceForRepair() =>
        Source! with
        {
            ExplainedTimelines = DivergenceRules.ExplainedTimelines(Cluster, Role),
        };

    /// <summary>Gets whether this member is about to be stopped.</summary>
    public bool IsStopping =>
        Spec is { Desired: DesiredState.Offline } or { Deleting: true }
        || Cluster.Placements.GetValueOrDefault(Role.On(Node)).Value?.Phase != PlacementPhase.Assigned;

    /// <summary>Gets whether the role's resource is stopping the server and recording that.</summary>
    public bool IsSteppingDown { get; init; }

    /// <summary>Gets whether this node is giving up the role.</summary>
    public bool IsReleasing =>
        IsSteppingDown || (Placement.Value is { Phase: PlacementPhase.Releasing } placement && placement.Owner == Node);

    /// <summary>Gets the names and addresses under which clients and other members reach this member.</summary>
    public IEnumerable<string> Hosts =>
        Cluster
            .Roles.Values.Select(role => role.Value)
            .Where(role => role.Name == Role || role.StandbyOf == Role)
            .SelectMany(role => role.Resources)
            .Select(HostOf)
            .Prepend(Cluster.Nodes.GetValueOrDefault(Node).Value?.Address)
            .OfType<string>();

    /// <summary>Returns null while the role's records cannot be read or it is no longer replicated.</summary>
    public static MemberView? Of(ClusterView view, RoleName role, NodeName node, DateTimeOffset now) =>
        view.WhyFrozen(role.On(node)) is null
        && view.Roles.GetValueOrDefault(role).Value is { Replication: not null } spec
        && PostgresSettings.Find(spec) is { } settings
            ? new(view, spec, settings, node, MaintenanceMode.Of(view, spec, now) is not null)
            : null;

    public Upstream? UpstreamOn(NodeName node) =>
        node != Node && Cluster.Nodes.TryGetValue(node, out var record) ? new(node, record.Value.Address) : null;

    /// <summary>Whether this node owns the role in that epoch, also while it releases it.</summary>
    public bool Owns(Epoch epoch) =>
        Placement.Value is { IsFree: false } placement && placement.Owner == Node && placement.Epoch == epoch;

    /// <summary>Whether the record holds this copy's claim from the present placement.</summary>
    public bool IsClaimedBy(DataCopy? copy) => Record is { } record && record.Primary == copy && Owns(record.Epoch);

    /// <summary>Whether a standby streams from the recorded primary on its timeline.</summary>
    public bool IsFollowedBy(ServerSample? sample) =>
        sample is { IsPrimary: false, StreamingFrom: { } host }
        && host == Upstream?.Host
        && sample.Position.Timeline == Record!.Timeline;

    private static string? HostOf(ResourceSpec resource) =>
        resource.Type switch
        {
            "ip-address" when IpPrefix.TryParse(resource.Text("address") ?? "", out var prefix) =>
                prefix.Address.ToString(),
            "network-name" => resource.Text("name"),
            _ => null,
        };
}
