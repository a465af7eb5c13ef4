using static Holdfast.Cluster.Roles.WriteBackState;

namespace Holdfast.Cluster.Roles;

// A hold that lists its disks: all are prepared, and then all are written, each in a placement of its own (ADR 100).
public static partial class WriteBackRules
{
    /// <summary>Holds and stops a role. It takes over an earlier hold, with its progress and safety copies.</summary>
    public static RoleSpec Reserve(RoleSpec role, RoleRecovery recovery, bool isFree)
    {
        if (recovery.Recoveries != role.Recoveries)
            throw new HoldfastException(
                ErrorKind.Conflict,
                "recover.superseded",
                $"Role {role.Name} has been recovered since this plan was made. Nothing was changed.",
                $"See 'holdfast events --role {role.Name}'.",
                details: new(SuggestedAction.Show($"role:{role.Name}"))
            );

        var present = role.WriteBack ?? new(recovery.Disks[0].Order, RestartRole: role.Desired == DesiredState.Online);
        var earlier = role.WriteBack?.AllDisks() ?? [];
        var others = earlier.Where(disk => recovery.Disks.All(one => one.Order.Disk != disk.Order.Disk)).ToList();
        var next = present with
        {
            Disks =
            [
                .. recovery.Disks.Select(disk => Continue(role.WriteBack?.Find(disk.Order.Disk), disk)),
                .. others.Where(disk => disk.IsChanged),
            ],
            LeaveStopped = recovery.LeaveStopped,
        };
        if (present.State == Writing && (role.Desired == DesiredState.Online || !isFree))
            return others.Count == 0 && recovery.Disks.All(disk => present.Includes(disk.Order))
                ? role with
                {
                    WriteBack = next,
                }
                : throw Busy(role);
        if (others.Find(disk => disk.IsHalfWritten()) is { } half)
            throw Conflict(role, $"has the half-written disk {half.Order.Disk}", "Recover that disk too.");

        var state = present.State == Reserved ? Reserved : RestingState(next);
        return Stopped(role, next with { Order = recovery.Disks[0].Order, State = state, Error = null });
    }

    /// <summary>Lets the planner place the role, so that its owner checks a disk and saves its safety copy.</summary>
    public static RoleSpec Prepare(RoleSpec role, WriteBackOrder order, bool isFree, int generation)
    {
        var present = Require(role, order);
        return present.Disks is null ? throw Superseded(role.Name.Value)
            : present.Find(order.Disk)!.Stage == WriteBackStage.Pending ? Activate(role, order.Disk, isFree, generation)
            : role;
    }

    /// <summary>Records that the current disk is prepared, and stops the role.</summary>
    /// <param name="attempt">The hold's attempt when the owner began.</param>
    public static RoleSpec EndPreparation(RoleSpec role, int attempt, SafetyCopy? copy, int generation)
    {
        if (
            role.WriteBack is not { State: Writing, Disks: not null } present
            || present.Attempt != attempt
            || present.CurrentDisk() is not { Stage: WriteBackStage.Pending } disk
        )
            return role;
        if (present.Generation != generation)
            return EndAttempt(role, attempt, StoreRecovered);
        if (disk.NeedsSafetyCopy() && copy is null)
            return role; // A takeover has asked for one meanwhile, so the owner prepares the disk again.

        var kept = disk.NeedsSafetyCopy() ? copy : disk.SafetyCopy;
        var prepared = With(present, disk with { Stage = WriteBackStage.Prepared, SafetyCopy = kept });
        return Stopped(role, prepared with { State = Waiting });
    }

    private static RoleSpec StartDisk(RoleSpec role, WriteBackOrder order, bool isFree, int generation)
    {
        var present = role.WriteBack!;
        if (present.Find(order.Disk)!.Stage == WriteBackStage.Written)
            return role;
        return present.AllDisks().FirstOrDefault(disk => disk.Stage == WriteBackStage.Pending) is { } pending
            ? throw Conflict(role, $"has the unchecked disk {pending.Order.Disk}", "Run 'holdfast recover volume'.")
            : Activate(role, order.Disk, isFree, generation);
    }

    private static RoleSpec Activate(RoleSpec role, string disk, bool isFree, int generation)
    {
        var present = role.WriteBack!;
        var continues = present.State == Writing && present.Order.Disk == disk;
        if (!continues && (!isFree || role.Desired == DesiredState.Online))
            throw NotStopped(role);

        // A new number, so that the owner of an earlier stage or disk cannot record a result for this one.
        var next = continues
            ? present
            : present with
            {
                Order = present.Find(disk)!.Order,
                Attempt = present.Attempt + 1,
            };
        var started = next with { State = Writing, Generation = generation, Error = null };
        return role with { WriteBack = started, Desired = DesiredState.Online };
    }

    private static WriteBackDisk Continue(WriteBackDisk? earlier, WriteBackDisk asked)
    {
        var disk = asked with { IsChanged = earlier?.IsChanged ?? false, SafetyCopy = earlier?.SafetyCopy };
        var keepsStage = earlier is not null && earlier.Order.HasSameEffect(asked.Order) && !disk.NeedsSafetyCopy();
        return disk with { Stage = keepsStage ? earlier!.Stage : WriteBackStage.Pending };
    }

    private static WriteBackState RestingState(WriteBack held) =>
        held.AllDisks().All(disk => disk.Stage == WriteBackStage.Written) ? Written : Waiting;

    private static WriteBack With(WriteBack held, WriteBackDisk disk) =>
        held with
        {
            Disks = held.Disks?.Select(one => one.Order.Disk == disk.Order.Disk ? disk : one).ToList(),
        };
}
