namespace Holdfast.Simulation.ReplicatedDisks;

/// <summary>A rule of replicated disks that a storm breaks on purpose.</summary>
public enum DiskMistake
{
    None,
    ResumeWithoutCommit,
    UnknownCountsAsCommitted,
    CommitWithoutCondition,
    SkipUnchangedCommit,
    PromoteOutdatedCopy,
    TakeOverWithoutOutdating,
    CurrentDuringResync,
    IgnoreFailedDisk,
    TrustRestartedCopy,
    AbortBeforeKill,
    ConnectUnconfirmedCopy,
    ConnectWithoutNewGeneration,
    TrustCopyThatIsNotAhead,
    IgnoreJournal,
    ConnectUncheckedCopy,
    CompareOnlyWithCheckpoint,
}
