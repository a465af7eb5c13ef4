namespace Holdfast.Simulation.Protection.Campaigns;

/// <summary>A fault of an earlier release that is put back on purpose. The simulation must then fail.</summary>
internal enum Mistake
{
    None,

    /// <summary>A prune job applies its rules to all backups of a database, whichever policy made them.</summary>
    PruneIgnoresOtherPolicies,

    /// <summary>Jobs keep their location when their vault moves.</summary>
    JobsStayAtOldVault,

    /// <summary>The last completed run meets the RPO, although the vault has no snapshot.</summary>
    VerdictTrustsRuns,

    /// <summary>A renamed policy gets new jobs, which leave its snapshots behind.</summary>
    RenameStartsNewHistory,

    /// <summary>A recovery takes the newest snapshot, although an earlier recovery has rejected it.</summary>
    RecoveryIgnoresForks,

    /// <summary>A policy or a copy that states no undo period has none.</summary>
    NoDefaultUndo,

    /// <summary>The rule <c>within</c> counts a long gap between two points in full.</summary>
    WithinCountsGaps,

    /// <summary>The first prune after a long gap empties the trash.</summary>
    TrashIgnoresClock,

    /// <summary>A backup without the files of a lost mount is saved as a complete one.</summary>
    LostMountUnnoticed,

    /// <summary>A check takes a pack that cannot be read for an outage, and records nothing.</summary>
    ReadErrorIsOutage,
}
