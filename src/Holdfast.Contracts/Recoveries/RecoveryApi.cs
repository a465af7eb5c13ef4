using System.Collections.Immutable;
using Holdfast.Contracts.Nodes;
using static Holdfast.Contracts.Approvals.DestructiveActs;
using static Holdfast.Contracts.Effects.Effect;

namespace Holdfast.Contracts.Recoveries;

/// <summary>
/// The operations on mounts, instant restores, iSCSI targets and virtual machines. Whatever reveals or changes the
/// data of a snapshot needs an administrator, like a download.
/// </summary>
public static class RecoveryApi
{
    private static readonly ApiGroup Group = new(ApiArea.Vaults, ApiServers.All);
    private static readonly ImmutableArray<string> ChangesRoles = [ApiArea.Vaults, ApiArea.Cluster];

    public static Contract<RecoveryList> List => new(Group, "/recoveries", "Lists the recoveries of all nodes.");

    public static Contract<RecoveryInfo> Get =>
        new(Group, "/recoveries/{recovery}", "Returns a recovery by its ID, name or role.");

    public static Contract<StartRecoveryRequest, RecoveryStarted> Start =>
        new(
            Group,
            "POST /recoveries",
            Overwrites | Reveals,
            [SnapshotRestore],
            "Starts a mount, instant restore, iSCSI target or virtual machine in a new role."
        )
        {
            Servers = ApiServers.Rest,
            Areas = ChangesRoles,
        };

    public static Contract<ExportRequest, ExportStarted> Export =>
        new(
            Group,
            "POST /exports",
            Overwrites | Reveals,
            [SnapshotRestore],
            "Exports a volume image to a new disk file on a node."
        )
        {
            Servers = ApiServers.Rest,
        };

    public static Contract<Done> Stop =>
        new(Group, "POST /recoveries/{recovery}/stop", Controls, [], "Stops a recovery and keeps its changes.")
        {
            Areas = ChangesRoles,
        };

    public static Contract<Done> Resume =>
        new(Group, "POST /recoveries/{recovery}/resume", Controls, [], "Starts a stopped recovery of a role again.")
        {
            Areas = ChangesRoles,
        };

    public static Contract<DiscardRecoveryRequest, Done> Discard =>
        new(
            Group,
            "POST /recoveries/{recovery}/discard",
            Deletes,
            [RecoveryDiscard, RoleDelete],
            "Stops a recovery and deletes its changes, its pin and its resource or role."
        )
        {
            AnswerLimit = TimeSpan.FromMinutes(5),
            Areas = ChangesRoles,
        };

    // An audit record for each frame or keystroke would displace all others. The agent records an event per user.
    public static Contract<Stream> Screen =>
        new(Group, "/recoveries/{recovery}/screen", "Returns the screen of a virtual machine.", Reveals)
        {
            ResponseMediaType = "image/png",
            IsAudited = false,
        };

    public static Contract<SendKeysRequest, Done> SendKeys =>
        new(Group, "POST /recoveries/{recovery}/keys", Executes, [], "Types text or keys into a virtual machine.")
        {
            IsAudited = false,
            HidesBody = true,
        };

    public static Contract<BackupDiskRequest, RecoveryBackup> Backup =>
        new(
            Group,
            "POST /recoveries/{recovery}/backup",
            Configures,
            [],
            "Starts a backup of a disk with its changes. The recovery's field backup has the result."
        );

    public static Contract<MirrorDiskRequest, Done> Mirror =>
        new(
            Group,
            "POST /recoveries/{recovery}/mirror",
            Overwrites,
            [SnapshotRestore],
            "Starts to mirror a disk to a device or file while it is in use."
        )
        {
            AnswerLimit = TimeSpan.FromMinutes(3),
        };

    public static Contract<FinishMirrorRequest, Done> FinishMirror =>
        new(
            Group,
            "POST /recoveries/{recovery}/mirror/finish",
            Configures,
            [],
            "Switches a disk to its mirror, or cancels the mirror."
        )
        {
            AnswerLimit = TimeSpan.FromMinutes(3),
        };
}
