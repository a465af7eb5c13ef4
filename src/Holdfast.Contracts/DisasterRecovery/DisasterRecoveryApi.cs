using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Settings;
using Holdfast.Contracts.Nodes;
using static Holdfast.Contracts.Approvals.DestructiveActs;
using static Holdfast.Contracts.Effects.Effect;

namespace Holdfast.Contracts.DisasterRecovery;

/// <summary>The operations behind <c>holdfast recover</c>.</summary>
public static class DisasterRecoveryApi
{
    private static readonly ApiGroup Node = new(ApiArea.Cluster, ApiServers.Node);
    private static readonly ApiGroup Rest = new(ApiArea.Vaults, ApiServers.Rest);

    public static Contract<ClusterLayout> GetLayout => new(Node, "/layout", "Returns the nodes and shared disks.");

    public static Contract<ClusterKeys> GetKeys =>
        new(Node, "/cluster-keys", "Returns the cluster key and the CA certificates.", Reveals)
        {
            Servers = ApiServers.NodeSocket,
            Query = [("recoveryKey", "The fingerprint of the recovery key that the caller seals them to.")],
        };

    public static Contract<RestoreQuorumRequest, Done> RestoreQuorum =>
        new(
            Node,
            "POST /restore-quorum",
            Configures,
            [],
            "Creates a new store on this voter and evicts the other voters."
        )
        {
            HidesBody = true,
        };

    public static Contract<RestoreQuorumRequest, string[]> PlanQuorum =>
        new(Node, "POST /restore-quorum/plan", Reveals, [], "Checks a recovery of quorum, and lists its effects.")
        {
            IsAudited = false,
        };

    public static Contract<InspectDiskRequest, DiskFacts> InspectDisk =>
        new(Node, "POST /nodes/{node}/inspect-disk", Reveals, [], "Reads the size and signature of a disk on a node.")
        {
            IsAudited = false,
        };

    public static Contract<InspectPathsRequest, PathInspection> InspectPaths =>
        new(Node, "POST /nodes/{node}/inspect-paths", Reveals, [], "Reads the sizes and times of files on a node.")
        {
            IsAudited = false,
        };

    public static Contract<FindSnapshotRequest, Done> FindSnapshot =>
        new(Node, "POST /nodes/{node}/find-snapshot", Reveals, [], "Checks that a node can read a snapshot.")
        {
            IsAudited = false,
        };

    public static Contract<ProbeRequest, ProbeResult> Probe =>
        new(Node, "POST /nodes/{node}/probe", Reveals, [], "Checks whether a node has data at a path, or has a vault.")
        {
            IsAudited = false,
        };

    public static Contract<RecoveryFork, RecordedFork> RecordFork =>
        new(Node, "POST /forks", Configures, [], "Records that a recovery went back to an earlier time.");

    public static Contract<WriteBackOrder, Done> HoldRole =>
        new(
            Node,
            "PUT /roles/{role}/write-back",
            Overwrites,
            [SnapshotRestore],
            "Stops a role and holds it for a volume recovery."
        );

    public static Contract<RoleRecovery, Done> HoldRoleDisks =>
        new(
            Node,
            "PUT /roles/{role}/write-back/disks",
            Overwrites,
            [SnapshotRestore],
            "Stops a role and holds it for a recovery of its disks."
        );

    public static Contract<WriteBackOrder, Done> PrepareWriteBack =>
        new(
            Node,
            "POST /roles/{role}/write-back/prepare",
            Configures,
            [],
            "Has a held role's owner check and save a disk."
        );

    public static Contract<WriteBackOrder, Done> StartWriteBack =>
        new(
            Node,
            "POST /roles/{role}/write-back/start",
            Overwrites,
            [SnapshotRestore],
            "Has a held role's owner overwrite its disk."
        );

    public static Contract<Done> ReleaseRole =>
        new(Node, "DELETE /roles/{role}/write-back", Configures, [], "Ends a volume recovery's hold on a role.")
        {
            Query = [("force", "Set to true to release a role whose disk is half-written.")],
        };

    public static Contract<IReadOnlyList<ScenarioInfo>> ListScenarios =>
        new(Rest, "/disaster-recovery/scenarios", "Lists the disaster recovery scenarios and their options.");

    public static Contract<DisasterRecoveryRequest, PlannedRecovery> Plan =>
        new(Rest, "POST /disaster-recovery/plan", Reveals, [], "Plans a disaster recovery. It changes nothing.")
        {
            Areas = [ApiArea.Vaults, ApiArea.Cluster],
        };

    public static Contract<DisasterRecoveryRequest, DisasterRecoveryStarted> Start =>
        new(
            Rest,
            "POST /disaster-recovery/start",
            Overwrites,
            [SnapshotRestore],
            "Starts or resumes a confirmed disaster recovery as a job."
        )
        {
            Areas = [ApiArea.Vaults, ApiArea.Cluster],
        };

    public static Contract<UnfinishedRecoveryList> ListUnfinished =>
        new(Rest, "/disaster-recovery/unfinished", "Lists the running and interrupted disaster recoveries.", Reveals)
        {
            Areas = [ApiArea.Vaults, ApiArea.Cluster],
        };

    public static Contract<CancelDisasterRecoveryRequest, DisasterRecoveryStarted> Cancel =>
        new(
            Rest,
            "POST /disaster-recovery/cancel",
            Configures,
            [],
            "Gives up an interrupted disaster recovery as a job."
        )
        {
            Areas = [ApiArea.Vaults, ApiArea.Cluster],
        };
}
