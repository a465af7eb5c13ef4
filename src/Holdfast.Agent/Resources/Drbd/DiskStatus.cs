using Holdfast.Cluster.Planning;
using Holdfast.Cluster.ReplicatedDisks;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.ReplicatedDisks;

namespace Holdfast.Agent.Resources.Drbd;

/// <summary>Describes a replicated disk. Pure.</summary>
internal static class DiskStatus
{
    /// <summary>All disks, by their records alone.</summary>
    public static IEnumerable<ReplicatedDisk> All(ClusterView view) =>
        view.AllDisks().Select(disk => Describe(view, disk));

    /// <param name="activities">What the node of each copy reports, if the nodes were asked.</param>
    public static ReplicatedDisk Describe(ClusterView view, DiskRecord disk, params DiskActivity?[] activities)
    {
        // The record keeps a timed pause during the next attempt, to count the attempts.
        if (disk.Pause?.Until is not null && activities.Any(activity => activity?.Link >= DrbdLink.Connected))
            disk = disk with { Pause = null };
        var isAvailable = disk.Copies.Any(copy => copy.State == ReplicaState.Current && view.IsThere(copy.Node));
        var problems = disk.Copies.Select(copy => ProblemOf(view, disk, copy)).OfType<string>().ToList();
        var areBothRunning = activities is [not null, not null];
        if (PauseOf(disk) is { } pause)
            problems.Add(pause);
        else if (
            (problems.Count == 0 || areBothRunning) && activities.Any(activity => activity?.Link < DrbdLink.Connected)
        )
            problems.Add($"The copies are not connected. Check TCP port {disk.Port} between their addresses.");
        if (disk.DifferingBytes > 0)
            problems.Add(
                $"The copies differ in {ByteSize.Describe(disk.DifferingBytes)}. "
                    + "Check both devices, then run 'holdfast disk repair'."
            );
        if (!isAvailable)
            problems.Add("No current copy is available. If the missing one is lost, see 'holdfast disk promote'.");
        return new(
            disk.Name,
            DiskRecords.DevicePrefix + disk.Name,
            disk.Port,
            !isAvailable ? DiskHealth.Unavailable
                : problems.Count > 0 ? DiskHealth.Degraded
                : DiskHealth.Healthy,
            view.RoleOfDisk(disk.Name)?.Name.Value,
            view.OwnerOfDisk(disk.Name)?.Value,
            [
                .. disk.Copies.Select(
                    (copy, index) =>
                        new ReplicatedDiskCopy(
                            copy.Node.Value,
                            copy.Device,
                            copy.Metadata,
                            copy.Address,
                            copy.State,
                            PromotionLoss(disk, copy),
                            activities.ElementAtOrDefault(index)
                        )
                ),
            ],
            problems,
            disk.VerifiedAt,
            disk.VerifyDue,
            disk.DifferingBytes,
            disk.Pause?.Cause,
            disk.ResyncRate
        );
    }

    public static string Describe(CopyDoubt doubt) =>
        doubt switch
        {
            CopyDoubt.RolledBack => "is older than when it left, as after a revert to a snapshot",
            CopyDoubt.Modified => "was written to while it was away",
            CopyDoubt.OtherData => "no longer holds the disk's file system",
            _ => "cannot prove that it is unchanged since it left",
        };

    public static string? PauseOf(DiskRecord disk)
    {
        var (source, resume) = (disk.Copies.MaxBy(copy => copy.State)!, $"'holdfast disk resume {disk.Name}'");
        return disk.Pause switch
        {
            null => null,
            { Cause: ResyncPauseCause.ReadError } =>
                $"The resync has stopped, because {source.Device} on {source.Node} has unreadable blocks. Back up the "
                    + $"files, and see the kernel log there. Once the blocks are rewritten, run {resume}.",
            { Until: { } until, Attempts: var attempts } =>
                $"The resync lost its connection {Plural.Of(attempts, "time")}. If the link answers pings, compare the "
                    + $"MTU along it. It is tried again from {Phrases.Instant(until)}, or after {resume}.",
            _ => $"The resync is paused until you run {resume}.",
        };
    }

    public static string? PromotionLoss(DiskRecord disk, DiskReplica copy)
    {
        var other = disk.PeerOf(copy.Node).Node;
        var loss = copy switch
        {
            { State: ReplicaState.Current } => null,
            { Doubt: { } doubt and not CopyDoubt.Unproven } =>
                $"The copy {Describe(doubt)}, so the writes that it lacks are lost; how many is not known.",
            { State: ReplicaState.Failed, CurrentUntil: { } until }
                when disk.PeerOf(copy.Node) is { State: ReplicaState.Outdated } peer && !(peer.CurrentUntil > until) =>
                $"The writes that failed on its device before {Phrases.Instant(until)} are lost.",
            { CurrentUntil: null } => $"Any writes that reached only {other} are lost; how many is not known.",
            { State: ReplicaState.Unconfirmed } =>
                $"Writes are lost only if the device on {copy.Node} failed just before the outage, "
                    + "or if the cluster store was restored since.",
            _ => $"All writes since about {Phrases.Instant(copy.CurrentUntil.Value)} are lost.",
        };
        return loss is null ? null : $"{loss} The copy on {other} is overwritten when it returns.";
    }

    private static string? ProblemOf(ClusterView view, DiskRecord disk, DiskReplica copy) =>
        copy switch
        {
            { State: ReplicaState.Failed } =>
                $"{copy.Device} on {copy.Node} has failed or is not initialized. To replace it: "
                    + $"holdfast disk replace {disk.Name} {copy.Node} --on NODE:DEVICE",
            _ when !view.IsThere(copy.Node) => $"Node {copy.Node} is down.",
            { Problem: { } problem } => $"Node {copy.Node}: {problem}",
            { Doubt: { } doubt } => $"The copy on {copy.Node} {Describe(doubt)}. It needs a full resync.",
            { State: ReplicaState.Outdated } =>
                $"The copy on {copy.Node} is outdated until it has resynchronized over TCP port {disk.Port}.",
            { State: ReplicaState.Unconfirmed } => $"The copy on {copy.Node} must be compared with the other one.",
            _ => null,
        };
}
