using Holdfast.Agent.Resources.Drbd;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.ReplicatedDisks;
using Holdfast.Contracts.ReplicatedDisks;

namespace Holdfast.Agent.ReplicatedDisks;

/// <summary>The operations on an existing replicated disk. Any node can serve them.</summary>
internal sealed class DiskService(DiskStore store, IReplicaNodes nodes, TimeProvider time)
{
    private const int Attempts = 10;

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

        // One side can show a comparison as complete while the other is still at its start.
        var percent = activities.Min(one => one?.Percent);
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
            (_, disk) => disk with { VerifyEvery = every, VerifyDue = time.GetUtcNow() + every },
            stop
        );
        return $"The copies of disk {name} are compared {(every is null ? "only on request" : $"every {text}")}.";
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
                        one.Activity is not { Link: DrbdLink.Connected, Disk: DrbdDisk.UpToDate }
                    )
                )
                    throw Refused(
                        $"The copies of disk {name} are not known to differ, or are not connected and idle.",
                        $"See 'holdfast disk status {name}'."
                    );
                return disk.WithOnly(disk.PeerOf(copy.Node).Node, time.GetUtcNow());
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
        if (copy.State == ReplicaState.Current)
            throw Refused($"The copy of disk {name} on {node} is already current.", hint);

        // A failed copy is not attached. DRBD itself refuses to promote it if it turns out to be inconsistent.
        var isUsable =
            copy.State == ReplicaState.Failed
                ? copy.CurrentUntil is not null && store.View.IsThere(copy.Node)
                : await nodes.FindActivityAsync(copy.Node, judged, stop) is { Disk: >= DrbdDisk.Consistent };
        if (!isUsable)
            throw Refused(
                $"The copy of disk {name} on {node} is unreachable, or its last resync did not finish.",
                "Bring the other copy back, or restore a backup."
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
                return disk.WithOnly(copy.Node, time.GetUtcNow()) with { Primary = null };
            },
            stop
        );
        var loss = DiskStatus.PromotionLoss(judged, copy);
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
}
