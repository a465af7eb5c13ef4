using static Holdfast.Cluster.Roles.WriteBackState;

namespace Holdfast.Cluster.Roles;

/// <summary>The transitions of a role's <see cref="WriteBack"/>. Each is one compare-and-swap of the role's record.</summary>
public static partial class WriteBackRules
{
    private const string StoreRecovered = "The cluster store was recovered meanwhile.";

    /// <summary>Holds and stops a role for one disk, in record format 2. It takes over an earlier write-back that is not running.</summary>
    /// <param name="isFree">Whether no node owns the role.</param>
    public static RoleSpec Reserve(RoleSpec role, WriteBackOrder order, bool isFree)
    {
        if (role.WriteBack is not { } present)
            return Stopped(role, new(order, RestartRole: role.Desired == DesiredState.Online));
        if (present.Disks is not null)
            throw Held(role);
        if (present.Order.HasSameEffect(order) && present.State is Writing or Written)
            return role;
        if (present.State == Writing && (role.Desired == DesiredState.Online || !isFree))
            throw Busy(role);
        if (present.IsPartial() && present.Order.Disk != order.Disk)
            throw Conflict(role, $"has the half-written disk {present.Order.Disk}", "Recover that disk first.");

        var attempt = present.Order.Disk == order.Disk ? present.Attempt : 0;
        var state = attempt == 0 ? Reserved : Failed;
        return Stopped(role, present with { Order = order, State = state, Attempt = attempt, Error = null });
    }

    /// <summary>Lets the planner place the role, so that its owner writes the snapshot.</summary>
    public static RoleSpec Start(RoleSpec role, WriteBackOrder order, bool isFree, int generation)
    {
        var present = Require(role, order);
        if (present.Disks is not null)
            return StartDisk(role, order, isFree, generation);
        if (present.State == Written)
            return role;
        if (present.State != Writing && !isFree)
            throw NotStopped(role);
        var started = present with { State = Writing, Generation = generation, Error = null };
        return role with { WriteBack = started, Desired = DesiredState.Online };
    }

    /// <summary>Counts an attempt before its first write. The role is unchanged unless the owner may write.</summary>
    public static RoleSpec BeginAttempt(RoleSpec role, WriteBackOrder order, int generation) =>
        role.WriteBack is not { State: Writing } present || present.Order != order || present.IsPreparing() ? role
        // A store that was recovered from an old copy may have forgotten that this write-back ended long ago.
        : present.Generation != generation ? EndAttempt(role, present.Attempt, StoreRecovered)
        : role with
        {
            WriteBack = With(present, present.CurrentDisk() with { IsChanged = true }) with
            {
                Attempt = present.Attempt + 1,
            },
        };

    /// <summary>Records the result of the latest attempt, and stops the role.</summary>
    /// <param name="error">Null if the snapshot was written and verified.</param>
    public static RoleSpec EndAttempt(RoleSpec role, int attempt, string? error)
    {
        if (role.WriteBack is not { State: Writing } present || present.Attempt != attempt)
            return role;
        if (error is not null || present.Disks is null)
            return Stopped(role, present with { State = error is null ? Written : Failed, Error = error });
        var written = With(present, present.CurrentDisk() with { Stage = WriteBackStage.Written });
        return Stopped(role, written with { State = RestingState(written) });
    }

    /// <summary>Ends the hold, and starts the role if it ran before and its disks are whole and of one time.</summary>
    /// <param name="force">Whether to release a half-written disk. The role then stays stopped.</param>
    public static RoleSpec Release(RoleSpec role, bool isFree, bool force)
    {
        if (role.WriteBack is not { } present)
            return role;
        if (!isFree || role.Desired == DesiredState.Online)
            throw NotStopped(role);
        if (present.IsPartial() && !force)
            throw Held(role);
        return role with
        {
            WriteBack = null,
            Desired = present.StartsOnRelease() && !role.Deleting ? DesiredState.Online : DesiredState.Offline,
            Recoveries = role.Recoveries + (present.Disks is not null && present.HasChanges() ? 1 : 0),
        };
    }

    /// <exception cref="HoldfastException">Code <c>recover.superseded</c>.</exception>
    public static WriteBack Require(RoleSpec role, WriteBackOrder order) =>
        role.WriteBack is { } present && present.Includes(order) ? present : throw Superseded(role.Name.Value);

    public static HoldfastException Superseded(string role) =>
        new(
            ErrorKind.Conflict,
            "recover.superseded",
            $"Role {role} is no longer held for this recovery: it was completed, released or replaced elsewhere.",
            $"See 'holdfast events --role {role}'.",
            details: new(SuggestedAction.Show($"role:{role}"))
        );

    /// <summary>The refusal of a request that a held role cannot accept.</summary>
    public static HoldfastException Held(RoleSpec role) =>
        Conflict(
            role,
            $"cannot start or change: {WhyHeld(role.WriteBack!)}",
            $"Run 'holdfast recover volume {role.WriteBack!.VolumeName(role.Name.Value)}', or see 'holdfast recover release --help'."
        );

    /// <summary>Why a role is stopped, as a clause. A half-written disk outlasts a recovery that is given up.</summary>
    public static string WhyHeld(WriteBack held) =>
        held.IsPartial() ? $"{Changes(held)}, until a volume recovery completes" : "a volume recovery is unfinished";

    /// <summary>What a hold has done to the role's disks, as a clause.</summary>
    public static string Changes(WriteBack held)
    {
        var snapshots = held.AllDisks().Select(disk => disk.Order.Snapshot[..8]).Distinct();
        var isOne = held.AllDisks().Count == 1;
        return (isOne ? "its disk " : "its disks ")
            + (
                held.IsPartial() ? $"{(isOne ? "is" : "are")} half-written"
                : held.HasChanges() ? $"{(isOne ? "holds" : "hold")} snapshot {string.Join(", ", snapshots)}"
                : $"{(isOne ? "is" : "are")} unchanged"
            );
    }

    private static HoldfastException Busy(RoleSpec role) =>
        Conflict(
            role,
            "is being recovered from another snapshot",
            $"Stop that first: holdfast role stop {role.Name} --wait"
        );

    private static RoleSpec Stopped(RoleSpec role, WriteBack writeBack) =>
        role with
        {
            WriteBack = writeBack,
            Desired = DesiredState.Offline,
        };

    private static HoldfastException NotStopped(RoleSpec role) =>
        new(
            ErrorKind.Conflict,
            "role.not-stopped",
            $"Role {role.Name}, or a role that depends on it, has not stopped yet.",
            $"Wait for it: holdfast role stop {role.Name} --wait"
        );

    private static HoldfastException Conflict(RoleSpec role, string problem, string hint) =>
        new(ErrorKind.Conflict, "role.recovering", $"Role {role.Name} {problem}.", hint);
}
