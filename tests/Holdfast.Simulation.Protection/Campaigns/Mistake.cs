namespace Holdfast.Simulation.Protection.Campaigns;

/// <summary>A fault of release 448f6733 that is put back on purpose. The simulation must then fail.</summary>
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
}
