namespace Holdfast.Simulation.Mistakes;

/// <summary>
/// A rule of the lease protocol that is deliberately not kept, to show that the simulation notices. Each is made where a part of
/// the product meets the world (store, leash, clock), so that the product itself has no switch that turns its safety off.
/// </summary>
public enum Mistake
{
    /// <summary>Every rule is kept.</summary>
    None,

    /// <summary>Rule 1: the lease counts from the answer instead of from before the send.</summary>
    LeaseFromReply,

    /// <summary>Rule 1: a renewal that was not answered is taken for one that got through.</summary>
    UnknownIsCommitted,

    /// <summary>Rule 2: an observer waits by its own duration and margin, not by those in the record.</summary>
    OwnDuration,

    /// <summary>Rule 2: an observer counts from when its connection broke, not from when it received the revision.</summary>
    CountFromDisconnect,

    /// <summary>Rule 3: observers wait no margin at all.</summary>
    NoMargin,

    /// <summary>Rule 3: the margin leaves out the time that the owner needs to end everything.</summary>
    MarginWithoutKillTime,

    /// <summary>Rule 4: a shorter duration does not lower the leash's deadline before it is sent.</summary>
    NoCap,

    /// <summary>Rule 5: the node renews although its role runner stands still.</summary>
    RenewWithoutProgress,

    /// <summary>Rule 5: a condemned node is taken for ended at once.</summary>
    EndAtOnce,

    /// <summary>Rule 6: a new incarnation takes the placements of the one before for its own.</summary>
    InheritPlacements,

    /// <summary>Rule 6: a machine that lost its state folder begins again with incarnation 1.</summary>
    ReusedIncarnation,

    /// <summary>Rule 7: a new incarnation is minted while something of the old one is left.</summary>
    MintBeforeClean,

    /// <summary>Rule 7: a cloned machine is taken for the same boot and does not wait the old lease out.</summary>
    NoWaitOut,

    /// <summary>Rule 8: what a watch missed is not noticed.</summary>
    WatchGapIgnored,

    /// <summary>Rule 9: a takeover does not compare the lease with what it judged.</summary>
    NoLeaseCondition,

    /// <summary>Rule 9: commits do not compare the placement with what they judged.</summary>
    NoPlacementCondition,

    /// <summary>Rule 9: a deleted role leaves no tombstone.</summary>
    NoTombstone,

    /// <summary>Rule 10: the exit of a process frees its role.</summary>
    ExitIsRelease,

    /// <summary>Rule 10: a role that was assigned and has not started yet counts as free.</summary>
    UnstartedIsFree,

    /// <summary>Rule 11: a role is released before its stop is verified.</summary>
    ReleaseBeforeStopped,

    /// <summary>Rule 11: the epoch is not closed before the role is released.</summary>
    EpochLeftOpen,

    /// <summary>Rule 12: the leash makes effects without asking whether they are still allowed.</summary>
    UnfencedEffects,

    /// <summary>Rule 12: what was being made when the lease expired is not undone.</summary>
    SweepWithoutLatch,

    /// <summary>Rule 13: a commit that lost a comparison is sent again from the same view, without it.</summary>
    ForcedAfterConflict,

    /// <summary>Rule 13: planners do not compare the one key that each of their commits advances, so that two of them put on one node what is kept apart.</summary>
    NoPlannerKey,

    /// <summary>Rule 14: a leash that starts does not sweep what the one before left.</summary>
    NoSweepAtStart,

    /// <summary>Rule 14: nobody ends the roles when the leash hangs.</summary>
    NoSecondKiller,

    /// <summary>Rule 15: a machine that cannot end a role goes on.</summary>
    NoReset,

    /// <summary>Rule 16: the leash counts on a clock that stops in suspend, and on no other.</summary>
    SuspendUnnoticed,

    /// <summary>Rule 17: an incarnation outlives the store that it was registered with.</summary>
    WentBackIgnored,

    /// <summary>Rule 17: a backup of the store is put back as it is.</summary>
    NaiveRestore,

    /// <summary>Rule 17: the store is open again at once, while leases that it forgot still live.</summary>
    RestoreAtOnce,

    /// <summary>Rule 17: the generation is the backup's, so epochs are given a second time.</summary>
    GenerationOfTheBackup,

    /// <summary>Rule 18: the store fails over to a copy that lacks the last commits.</summary>
    LostCommits,

    /// <summary>Rule 20: a node that joined later ends a lease that does not list it.</summary>
    UnlistedNodeTakesOver,

    /// <summary>Rule 21: the owner goes on without the promise of a node that does not answer.</summary>
    SilenceIsPromise,

    /// <summary>Rule 21: a node promises without restarting its count.</summary>
    PromiseNotKept,

    /// <summary>Rule 21: promises count from the last answer instead of from before the request.</summary>
    PromiseFromReply,

    /// <summary>Rule 22: a node promises although its takeover may still commit.</summary>
    PromiseDespiteTakeover,

    /// <summary>Rule 23: a restarted agent promises although its predecessor may have sent a takeover.</summary>
    TakeoverForgotten,

    /// <summary>Rule 23: a standby agent counts from before it took control.</summary>
    PromiseForgotten,

    /// <summary>Rule 24: a machine whose lease was replaced still promises in the name of its node.</summary>
    RosterIgnored,

    /// <summary>Rule 25: a clone replaces a lease that promises still extend.</summary>
    ReplaceWithoutConsent,

    /// <summary>Rule 26: a suspended owner renews without comparing the revision of its lease.</summary>
    ResumeWithoutCompare,

    /// <summary>Rule 26: a freeze that did not happen counts as a suspension.</summary>
    SuspensionUnverified,

    /// <summary>Rule 27: a disk with <c>fence: lease</c> stays mounted during a suspension.</summary>
    UnfencedDiskStaysMounted,

    /// <summary>Rule 27: the next owner relies on a <c>fence: lease</c> that the suspended owner never saw.</summary>
    FenceChangeIgnored,

    /// <summary>Rule 28: the first node to regain the store takes over at once.</summary>
    NoGrace,
}
