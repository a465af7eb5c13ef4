using Holdfast.Contracts.Approvals;
using Holdfast.Contracts.Effects;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Contracts.ReplicatedDisks;

/// <summary>The operations on replicated disks.</summary>
public static class DiskApi
{
    // Writing the metadata and the file system of a large disk can take hours.
    private static readonly TimeSpan SetupLimit = Timeout.InfiniteTimeSpan;

    private static readonly ApiGroup Group = new(ApiArea.Cluster, ApiServers.All);
    private static readonly (string, string) DryRun = ("dryRun", "Set to true to only check and describe it.");

    public static Contract<ReplicatedDiskList> List =>
        new(Group, "/disks", "Lists replicated disks with their copies and the progress of a resync.");

    public static Contract<ReplicatedDisk> Get => new(Group, "/disks/{disk}", "Returns a replicated disk.");

    public static Contract<DiskCreateRequest, Done> Create =>
        new(Group, "POST /disks", Effect.Configures, [], "Creates a replicated disk. It writes only to blank devices.")
        {
            AnswerLimit = SetupLimit,
            Query = [DryRun],
        };

    public static Contract<DiskReplaceRequest, Done> Replace =>
        new(
            Group,
            "POST /disks/{disk}/replace",
            Effect.Deletes,
            [DestructiveActs.DiskDiscard],
            "Replaces one copy with a blank device on any member, or overwrites the copy's own device."
        )
        {
            AnswerLimit = SetupLimit,
            Query = [DryRun],
        };

    public static Contract<Done> Grow =>
        new(
            Group,
            "POST /disks/{disk}/grow",
            Effect.Configures,
            [],
            "Grows a mounted disk and its file system to the size of its devices."
        )
        {
            AnswerLimit = SetupLimit,
        };

    public static Contract<Done> Verify =>
        new(Group, "POST /disks/{disk}/verify", Effect.Controls, [], "Starts an online comparison of the copies.");

    public static Contract<DiskScheduleRequest, Done> Schedule =>
        new(Group, "POST /disks/{disk}/schedule", Effect.Configures, [], "Sets the interval between comparisons.");

    public static Contract<Done> Pause =>
        new(Group, "POST /disks/{disk}/pause", Effect.Controls, [], "Pauses the resync of an outdated copy.");

    public static Contract<Done> Resume =>
        new(Group, "POST /disks/{disk}/resume", Effect.Controls, [], "Lets a paused or failed resync run again.");

    public static Contract<DiskRateRequest, Done> SetRate =>
        new(Group, "POST /disks/{disk}/rate", Effect.Configures, [], "Sets the rate of resyncs and comparisons.");

    public static Contract<DiskCopyRequest, Done> Repair =>
        new(
            Group,
            "POST /disks/{disk}/repair",
            Effect.Overwrites,
            [DestructiveActs.DiskDiscard],
            "Overwrites the blocks that differ in one node's copy."
        )
        {
            AnswerLimit = SetupLimit,
            Query = [DryRun],
        };

    public static Contract<DiskCopyRequest, Done> Promote =>
        new(
            Group,
            "POST /disks/{disk}/promote",
            Effect.Overwrites,
            [DestructiveActs.DiskDiscard],
            "Makes a copy current although it may lack acknowledged writes."
        )
        {
            AnswerLimit = SetupLimit,
            Query = [DryRun],
        };

    public static Contract<Done> Delete =>
        new(
            Group,
            "DELETE /disks/{disk}",
            Effect.Deletes,
            [DestructiveActs.DiskDelete],
            "Stops replicating a disk that no role uses. The devices keep their data."
        );
}
