using Holdfast.Agent.Doors;
using Holdfast.Agent.Failsafe;
using Holdfast.Agent.Features;
using Holdfast.Agent.Fencing;
using Holdfast.Agent.Leases;
using Holdfast.Agent.Membership;
using Holdfast.Agent.Operations;
using Holdfast.Agent.Peers;
using Holdfast.Agent.Planning;
using Holdfast.Agent.Status;
using Holdfast.Contracts.History;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Agent.Doctor;

/// <summary>Runs the diagnostics of <c>holdfast doctor</c> and <c>holdfast node test</c>.</summary>
internal sealed class DoctorFeature(
    NodeContext node,
    LeaseFeature leases,
    FailsafeFeature failsafe,
    PlanningFeature planning,
    OperationsFeature operations,
    MembershipFeature membership,
    FencingFeature fencing,
    StatusFeature status,
    ManagementFeature management,
    PeerFeature peers
) : IAgentFeature
{
    public TimingCheck Timing => field ??= new(node.Local, node.Leash, node.Time);

    public Examination Examination =>
        field ??= new(
            node.Local,
            leases.Keeper,
            peers.Client,
            membership.Certificates,
            Checks(),
            new RoleFindings(node.Local, operations.Cluster, status.Report),
            new HistoryFindings(node.Name, stop => management.AskAsync(HistoryApi.GetStatus, stop)),
            node.Options.StateDirectory,
            node.Time
        );

    public NodeTest NodeTest => field ??= new(node.Local, operations.Cluster, peers.Client, Examination, node.Time);

    public void MapEndpoints(NodeRoutes routes)
    {
        routes.Map(ClusterApi.Doctor, http => Examination.OfClusterAsync(http.RequestAborted));
        routes.Map(NodesApi.Test, http => NodeTest.TestAsync(http.Node(), http.RequestAborted));
        routes.MapPeer(
            "GET /v1/peer/pulse",
            () => PeerJson.Default.Pulse,
            http => Examination.PulseAsync(http.RequestAborted)
        );
        routes.MapPeer(
            "GET /v1/peer/doctor",
            () => ApiJson.Default.IReadOnlyListFinding,
            http => Examination.OfNodeAsync(http.RequestAborted)
        );
    }

    private ICheck[] Checks() =>
        [
            new NetworkCheck(peers.Client),
            new MtuCheck(),
            new DiskCheck(),
            new StoreCheck(),
            new RecordsCheck(),
            Timing,
            new FailsafeCheck(failsafe.Paths, node.Leash),
            new ResetCheck(),
            new CertificateCheck(),
            new ServerCertificateCheck(node.Options.RunDirectory),
            new NamesCheck(node.Leash),
            new PowerCheck(fencing.Switches, planning.Planner),
            new ReservationCheck(planning.Planner),
        ];
}
