using Holdfast.Agent.Resources.Drbd;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.ReplicatedDisks;
using Holdfast.Cluster.Upgrades;
using Holdfast.Contracts.ReplicatedDisks;

namespace Holdfast.Agent.ReplicatedDisks;

/// <summary>The operations on an existing replicated disk. Any node can serve them.</summary>
internal sealed class DiskService(DiskStore store, IReplicaNodes nodes, TimeProvider time)
{
    private const int Attempts = 10;
    private const long MinRate = 1 << 20;
    private const long MaxRate = 4L << 30;

    /// <summary>Gets whether changes are only checked and described.</summary>
    public bool IsDryRun { get; init; }

    public static HoldfastException Invalid(string message) =>
        new(ErrorKind.Invalid, "disk.invalid", message, "See 'holdfast disk --help'.");

    public static HoldfastException Refused(string message, string hint) =>
        new(ErrorKind.Conflict, "disk.refused", message, hint);

    public static DiskRecord Find(ClusterView view, string name) =>
        view.FindDisk(name)
        ?? throw new HoldfastException(
            ErrorKind.NotFound,
            "disk.not-found",
            $"There is no replicated disk {name}.",
            "See 'holdfast disk status'."
        );

    public static DiskReplica CopyOn(DiskRecord disk, string? node) =>
        disk.Copies.FirstOrDefault(copy => copy.Node.Value == node)
        ?? throw Invalid($"Disk {disk.Name} has no copy on '{node}'.");

    /// <summary>Refuses to give up a copy that is in use, or that may be the only one with all writes.</summary>
    public static void RequireDispensable(ClusterView view, DiskRecord disk, DiskReplica copy)
    {
        var other = disk.PeerOf(copy.Node);
        if (other.State != ReplicaState.Current)
            throw Refused(
                $"The other copy of disk {disk.Name}, on {other.Node}, is not current.",
                $"See 'holdfast disk status {disk.Name}'."
            );
        if (view.OwnerOfDisk(disk.Name) == copy.Node)
            throw Refused(
                $"Disk {disk.Name} is in use on {copy.Node}.",
                $"First run 'holdfast role move {view.RoleOfDisk(disk.Name)!.Name} --to {other.Node}'."
            );
    }

    public async Task<ReplicatedDiskList> ListAsync(CancellationToken stop) =>
        new(await Task.WhenAll(store.View.Disks.Keys.Select(name => DescribeAsync(name, stop))));

    public async Task<ReplicatedDisk> DescribeAsync(string name, CancellationToken stop)
    {
        var view = store.View;
        var disk = Find(view, name);
        var activities = await Task.WhenAll(disk.Copies.Select(copy => nodes.FindActivityAsync(copy.Node, disk, stop)));

        // DRBD knows only the running segment of a comparison, and one side can show it as complete from the start.
        var percent = activities.Min(one =>
            one is { Link: DrbdLink.Verifying, Bytes: > ReplicaVerifier.SegmentBytes } && disk.HasEvidence
                ? 100.0 * disk.VerifiedBytes / one.Bytes
                : one?.Percent
        );
        return DiskStatus.Describe(
            view,
            disk,
            [.. activities.Select(one => one?.Percent is null ? one : one with { Percent = percent })]
        );
    }

    public async Task<string> GrowAsync(string name, CancellationToken stop)
    {
        var disk = Find(store.View, name);
        var owner = store.View.OwnerOfDisk(name) ?? throw Refused($"Disk {name} is not mounted.", "Start its role.");
        var bytes = await nodes.GrowAsync(owner, disk, stop);
        return $"Disk {name} has {ByteSize.Describe(bytes)}, and its file system fills it.";
    }

    public async Task<string> VerifyAsync(string name, CancellationToken stop)
    {
        var now = time.GetUtcNow();
        await UpdateAsync(name, (_, disk) => disk.VerifyDue <= now ? disk : disk with { VerifyDue = now }, stop);
        return $"The copies of disk {name} are compared once both are current. See 'holdfast disk status {name}'.";
    }

    public async Task<string> ScheduleAsync(string name, string? text, CancellationToken stop)
    {
        TimeSpan? every =
            text == "never" ? null
            : Durations.TryParse(text ?? "", out var interval) && interval is { TotalHours: >= 1, TotalDays: <= 366 }
                ? interval
            : throw Invalid($"The interval is '{text}'; it must be a duration from 1h to 366d, or never.");
        await UpdateAsync(
            name,
            (_, disk) => disk with { VerifyEvery = every, VerifyDue = time.GetUtcNow() + every, VerifiedBytes = 0 },
            stop
        );
        return $"The copies of disk {name} are compared {(every is null ? "only on request" : $"every {text}")}.";
    }

    public async Task<string> PauseAsync(string name, CancellationToken stop)
    {
        await UpdateAsync(
            name,
            (view, disk) =>
                disk.Copies.Any(copy => copy.State == ReplicaState.Outdated)
                    ? RequireEvidence(view, disk, "pause") with
                    {
                        Pause = new(ResyncPauseCause.Requested),
                    }
                    : throw Refused(
                        $"Disk {name} has no outdated copy to resynchronize.",
                        "See 'holdfast disk status'."
                    ),
            stop
        );
        return $"The resync of disk {name} is paused. "
            + $"The disk is not redundant until you run 'holdfast disk resume {name}'.";
    }

    public async Task<string> ResumeAsync(string name, CancellationToken stop)
    {
        if (Find(store.View, name).Pause is null)
            return $"No resync of disk {name} is paused.";
        await UpdateAsync(name, (_, disk) => disk with { Pause = null }, stop);
        return $"The resync of disk {name} may run again. See 'holdfast disk status {name}'.";
    }

    public async Task<string> SetRateAsync(string name, string? text, CancellationToken stop)
    {
        long? rate =
            text == "default" ? null
            : ByteSize.TryParseRate(text ?? "", out var bytes) && bytes is >= MinRate and <= MaxRate ? bytes
            : throw Invalid($"The rate is '{text}'; it must be from 1MiB to 4GiB per second, or default.");
        await UpdateAsync(name, (view, disk) => RequireEvidence(view, disk, "rate") with { ResyncRate = rate }, stop);
        return $"A resync or comparison of disk {name} reads at most "
            + $"{ByteSize.Describe(rate ?? DrbdDevice.DefaultRate)} per second.";
    }

    public async Task<string> RepairAsync(string name, string? node, CancellationToken stop)
    {
        var status = await DescribeAsync(name, stop);
        await UpdateAsync(
            name,
            (view, disk) =>
            {
                var copy = CopyOn(disk, node);
                RequireDispensable(view, disk, copy);
                if (
                    disk.DifferingBytes == 0
                    || status.Copies.Any(one =>
                        one.Activity is not { Link: DrbdLink.Connected or DrbdLink.Verifying, Disk: DrbdDisk.UpToDate }
                    )
                )
                    throw Refused(
                        $"The copies of disk {name} are not known to differ, or are not connected.",
                        $"See 'holdfast disk status {name}'."
                    );
                return disk.WithResyncFrom(disk.PeerOf(copy.Node).Node, time.GetUtcNow());
            },
            stop
        );
        return IsDryRun
            ? $"Would overwrite the differing blocks of disk {name} on {node} from the other copy."
            : $"The differing blocks of disk {name} on {node} are being overwritten from the other copy.";
    }

    public async Task<string> PromoteAsync(string name, string? node, CancellationToken stop)
    {
        var judged = Find(store.View, name);
        var copy = CopyOn(judged, node);
        var other = judged.PeerOf(copy.Node);
        var hint = $"See 'holdfast disk status {name}'.";
        var state = (await nodes.FindActivityAsync(copy.Node, judged, stop))?.Disk;

        // The only current copy is inconsistent only because of an I/O error, not an unfinished resync.
        var needsForce =
            copy.State == ReplicaState.Current
                ? state == DrbdDisk.Outdated || (state == DrbdDisk.Inconsistent && other.State <= ReplicaState.Outdated)
                : copy.State != ReplicaState.Failed && state == DrbdDisk.Outdated;
        if (copy.State == ReplicaState.Current && !needsForce)
            throw Refused($"The copy of disk {name} on {node} is already current.", hint);

        // A failed copy is not attached. DRBD itself refuses to promote it if it turns out to be inconsistent.
        var isUsable =
            copy.State == ReplicaState.Failed
                ? copy.CurrentUntil is not null && store.View.IsThere(copy.Node)
                : needsForce || state >= DrbdDisk.Consistent;
        if (!isUsable)
            throw Refused(
                $"The copy of disk {name} on {node} is unreachable, or its last resync did not finish.",
                other.State == ReplicaState.Current && store.View.IsThere(other.Node)
                    ? $"Node {other.Node} has a current copy, so let the resync finish. {hint}"
                    : "Bring the other copy back, or restore a backup."
            );
        var rival = await nodes.FindActivityAsync(other.Node, judged, stop);
        var isRivalBroken = rival is null ? other.Problem is not null : rival.Disk < DrbdDisk.Consistent;
        await UpdateAsync(
            name,
            (view, disk) =>
            {
                if (!disk.Copies.SequenceEqual(judged.Copies))
                    throw Refused($"The copies of disk {name} changed meanwhile.", hint);
                if (other.State == ReplicaState.Current && view.IsThere(other.Node) && !isRivalBroken)
                    throw Refused($"Node {other.Node} is up and has a current copy of disk {name}.", hint);
                if (needsForce)
                    disk = RequireEvidence(view, disk, "promote");
                var next = disk.WithFullResyncFrom(copy.Node, time.GetUtcNow()) with { Primary = null, Pause = null };
                var promoted = next.On(copy.Node)! with { Mark = null, ForcedState = needsForce ? state : null };
                return next.With(copy.Node, promoted);
            },
            stop
        );
        var loss = DiskStatus.PromotionLoss(judged, copy) ?? "Any writes that it missed are lost.";
        return IsDryRun
            ? $"Would make the copy of disk {name} on {node} current. {loss}"
            : $"The copy of disk {name} on {node} is now current. {loss}";
    }

    public async Task<string> DeleteAsync(string name, CancellationToken stop)
    {
        await UpdateAsync(
            name,
            (view, _) =>
                view.RoleOfDisk(name) is { } role
                    ? throw Refused(
                        $"Role {role.Name} uses disk {name}.",
                        "Delete the role or change its device first."
                    )
                    : null,
            stop
        );
        return $"Deleted disk {name}. Its devices keep their data.";
    }

    /// <summary>Changes a record, or removes it if the change returns null.</summary>
    public async Task UpdateAsync(
        string name,
        Func<ClusterView, DiskRecord, DiskRecord?> change,
        CancellationToken stop
    )
    {
        for (var attempt = 0; attempt < Attempts; attempt++)
        {
            var view = store.View;
            var next = change(view, Find(view, name));
            if (IsDryRun || await store.TryCommitAsync(view, name, next, stop))
                return;
        }

        throw Refused($"Disk {name} keeps changing.", "Try again.");
    }

    private DiskRecord RequireEvidence(ClusterView view, DiskRecord disk, string feature)
    {
        RecordFormat.RequireKey(feature, DiskRecord.EvidenceFormat, view.Settings!.Format, $"Disk {disk.Name}");
        return disk.HasEvidence ? disk : disk.WithEvidence(time.GetUtcNow());
    }
}
