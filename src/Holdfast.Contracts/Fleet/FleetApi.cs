using Holdfast.Contracts.Nodes;
using static Holdfast.Contracts.Approvals.DestructiveActs;
using static Holdfast.Contracts.Effects.Effect;

namespace Holdfast.Contracts.Fleet;

/// <summary>The operations on fleet machines. The agents forward them to the fleet server (ADR 125).</summary>
public static class FleetApi
{
    private static readonly ApiGroup Group = new(ApiArea.Policies, ApiServers.All);
    private static readonly ApiGroup Data = new(ApiArea.Vaults, ApiServers.All);

    public static Contract<FleetStatus> Get => new(Group, "/fleet", "Returns the fleet server and its machines.");

    public static Contract<FleetMachineDetail> GetMachine =>
        new(Group, "/fleet/machines/{name}", "Returns a fleet machine with its recent runs.");

    public static Contract<FleetLog> GetLog =>
        new(Group, "/fleet/machines/{name}/runs/{run}/log", "Returns the output that a machine reported.", Reveals);

    public static Contract<FleetEnrollmentRequest, FleetEnrollment> CreateEnrollment =>
        new(Data, "POST /fleet/enrollments", Configures | Reveals, [], "Creates an enrollment token.");

    public static Contract<FleetTokenList> ListTokens =>
        new(Group, "/fleet/tokens", "Lists the multi-use enrollment tokens that have not expired.");

    public static Contract<Done> RevokeToken =>
        new(Group, "DELETE /fleet/tokens/{name}", Configures, [], "Revokes a multi-use enrollment token.");

    public static Contract<Done> AcceptClone =>
        new(
            Data,
            "POST /fleet/machines/{name}/clones/{id}/accept",
            Configures,
            [],
            "Gives a machine's jobs to a computer that was refused as its clone."
        );

    public static Contract<FleetActivityList> ListActivities =>
        new(Group, "/fleet/activities", "Lists the waiting and running backups and restores of all fleet machines.");

    public static Contract<FleetCancelRequest, Done> Cancel =>
        new(Group, "POST /fleet/machines/{name}/cancel", Controls, [], "Cancels a waiting or running job.");

    public static Contract<FleetMachineSettings, Done> PutMachine =>
        new(Group, "PUT /fleet/machines/{name}", Configures, [DeclarationChange], "Sets a machine's labels and quota.");

    public static Contract<Done> Run =>
        new(Group, "POST /fleet/machines/{name}/run", Controls, [], "Backs a machine up at its next poll.");

    public static Contract<Done> Revoke =>
        new(Group, "POST /fleet/machines/{name}/revoke", Configures, [], "Revokes a machine. Its backups are kept.");

    public static Contract<Done> Delete =>
        new(
            Data,
            "DELETE /fleet/machines/{name}",
            Deletes,
            [SnapshotForget],
            "Deletes a revoked machine and its backups."
        );

    public static Contract<FleetSnapshotList> ListSnapshots =>
        new(Data, "/fleet/machines/{name}/snapshots", "Lists a machine's snapshots, by arrival, newest first.");

    public static Contract<Done> Forget =>
        new(
            Data,
            "DELETE /fleet/machines/{name}/snapshots/{id}",
            Deletes,
            [SnapshotForget],
            "Deletes a snapshot of a fleet machine, and schedules a prune."
        );

    public static Contract<Done> AcceptChange =>
        new(
            Data,
            "POST /fleet/machines/{name}/accept-change",
            Deletes,
            [RetentionLower],
            "Accepts a machine's suspect changes, so that retention no longer keeps the snapshots before them."
        );

    public static Contract<FleetFileList> ListFiles =>
        new(Data, "/fleet/machines/{name}/snapshots/{id}/files", "Lists a directory of a snapshot.", Inspects)
        {
            Query = [("path", "The directory, as in the snapshot. Default: /.")],
        };

    public static Contract<Stream> Download =>
        new(Data, "/fleet/machines/{name}/snapshots/{id}/content", "Downloads a file, or a directory as ZIP.", Reveals)
        {
            Query = [("path", "The file or directory, as in the snapshot.")],
        };

    public static Contract<FleetRestoreRequest, FleetRestoreCommands> DescribeRestore =>
        new(
            Data,
            "POST /fleet/machines/{name}/restore-commands",
            Reveals,
            [],
            "Returns the commands for a restore on the machine or its replacement."
        );

    public static Contract<FleetRestoreRequest, Done> Restore =>
        new(
            Data,
            "POST /fleet/machines/{name}/restores",
            Overwrites,
            [SnapshotRestore],
            "Has a machine restore files at its next poll, if it allows that."
        );

    public static Contract<Done> Check =>
        new(Group, "POST /fleet/machines/{name}/check", Controls, [], "Queues a full check of a machine's vault.");

    public static Contract<Done> Repair =>
        new(Group, "POST /fleet/machines/{name}/repair", Controls, [], "Queues a repair of a machine's vault.");

    public static Contract<Done> Prune =>
        new(Group, "POST /fleet/machines/{name}/prune", Controls, [], "Queues a prune by the machine's policies.");

    public static Contract<Done> Copy =>
        new(Group, "POST /fleet/machines/{name}/copy", Controls, [], "Queues a machine's off-site copies.");

    public static Contract<Done> CompleteRecovery =>
        new(Group, "POST /fleet/recovery/complete", Configures, [], "Resumes the fleet's retention after a recovery.");

    public static Contract<Done> ReplaceAuthority =>
        new(Group, "POST /fleet/authority/replace", Configures, [], "Starts replacing the fleet server's CA.");

    public static Contract<Done> RotateSecret =>
        new(Data, "POST /fleet/secret/rotate", Configures, [], "Rotates the secret that opens the fleet's directory.");

    public static Contract<FleetJobList, Done> PutJobs =>
        new(Group, "PUT /fleet/jobs", Executes | Deletes, [RetentionLower], "Replaces the jobs of all policies.")
        {
            Servers = ApiServers.NodeSocket,
            IsAudited = false,
        };
}
