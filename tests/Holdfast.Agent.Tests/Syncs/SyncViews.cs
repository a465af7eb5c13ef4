using Holdfast.Agent.Syncs;
using Holdfast.Agent.Tests.Jobs;
using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Leases;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Syncs;

namespace Holdfast.Agent.Tests.Syncs;

/// <summary>A cluster of nodes a and b. Sync docs runs on a, with endpoint x on a and y on role files, on b.</summary>
internal static class SyncViews
{
    public static readonly NodeName A = new("a");
    public static readonly NodeName B = new("b");
    public static readonly RoleName Docs = new("docs");
    public static readonly RoleName Files = new("files");

    public static RoleSpec Sync(string path = "/srv/x") =>
        JobWorld.Declared(
            $$"""
            kind: Sync
            name: docs
            rule: multi-way
            user: {{Environment.UserName}}
            endpoints: { x: { node: a, path: {{path}} }, y: { role: files, path: /srv/files/y } }
            """
        );

    public static ClusterView View() =>
        new ClusterView { Revision = 100 }
            .With(Node(A))
            .With(Node(B))
            .With(Lease(A))
            .With(Lease(B))
            .With(Sync())
            .With(Placed(Docs, A))
            .With(Running())
            .With(new RoleSpec { Name = Files })
            .With(Placed(Files, B))
            .With(Online(B));

    public static SyncInstance Instance(this ClusterView view) => SyncInstance.FindActive(view, "docs")!;

    public static NodeRecord Node(NodeName name) =>
        new()
        {
            Name = name,
            Kind = NodeKind.Member,
            Voter = true,
            Address = $"{name}.test",
            ApiPort = 1,
            Intent = NodeIntent.Active,
            CertificateFingerprint = "f",
        };

    public static LeaseRecord Lease(NodeName node) =>
        new()
        {
            Node = node,
            Incarnation = 1,
            Nonce = "n",
            Duration = TimeSpan.FromSeconds(1),
            Margin = TimeSpan.FromSeconds(1),
            State = LeaseState.Live,
            BootId = "boot",
        };

    public static Placement Placed(RoleName role, NodeName owner, long epoch = 1) =>
        Placement.Unplaced(role) with
        {
            Phase = PlacementPhase.Assigned,
            Epoch = new(1, epoch),
            Owner = owner,
            OwnerIncarnation = 1,
        };

    public static RoleStatus Online(NodeName node) =>
        new()
        {
            Role = Files,
            Node = node,
            Epoch = new(1, 1),
            State = OnlineState.Online,
            Reason = "online",
        };

    public static JobLedger Running() =>
        JobLedger.New(Docs, default) with
        {
            Runs =
            [
                new()
                {
                    Id = "run",
                    Due = default,
                    State = JobState.Running,
                    Reason = "running",
                    Attempt = new(new(1, 1), 1, A, "nonce"),
                },
            ],
        };

    public static ClusterView With(this ClusterView view, object record) =>
        record switch
        {
            NodeRecord node => view with { Nodes = view.Nodes.SetItem(node.Name, new(node, 1)) },
            LeaseRecord lease => view with { Leases = view.Leases.SetItem(lease.Node, new(lease, 1)) },
            RoleSpec role => view with { Roles = view.Roles.SetItem(role.Name, new(role, 1)) },
            Placement placed => view with { Placements = view.Placements.SetItem(placed.Role, new(placed, 1)) },
            RoleStatus status => view with { Statuses = view.Statuses.SetItem(status.Role, new(status, 1)) },
            JobLedger ledger => view with { Ledgers = view.Ledgers.SetItem(ledger.Job, new(ledger, 1)) },
            SessionRecord session => view with { SyncSessions = view.SyncSessions.SetItem("docs", new(session, 1)) },
            EndpointRecord y => view with { SyncEndpoints = view.SyncEndpoints.SetItem("docs.y", new(y, 1)) },
            _ => throw new ArgumentException("Not a record of the view.", nameof(record)),
        };
}
