namespace Holdfast.Simulation.Replication;

/// <summary>A rule of docs/design/replication.md that the model's members or store break on purpose.</summary>
internal enum ReplicationMistake
{
    None,

    /// <summary>Replication rules 1 and 5: any standby counts as a candidate.</summary>
    PromoteUnrecordedStandby,

    /// <summary>Replication rule 1: the lease of an isolated node is ended while its server still runs.</summary>
    PromoteBeforeLeaseEnds,

    /// <summary>Replication rule 2: a setting counts from when it was written.</summary>
    RecordBeforeSettingApplies,

    /// <summary>Replication rule 2: a new standby need not catch up.</summary>
    RecordBeforeFlush,

    /// <summary>Replication rule 3: names are removed whatever becomes of the write.</summary>
    NarrowBeforeRecord,

    /// <summary>Replication rule 3: an unchanged record is not written, so an earlier write can still arrive.</summary>
    NarrowWithoutWrite,

    /// <summary>Replication rule 4: one of the named standbys is enough for a commit.</summary>
    WaitForAnyOne,

    /// <summary>Replication rule 6: the names are set only after the promotion.</summary>
    PromoteBeforeNaming,

    /// <summary>Replication rule 8: clients are admitted at once.</summary>
    AdmitBeforeCatchUp,

    /// <summary>Replication rule 13: a new clone inherits the identity of the directory before it.</summary>
    KeepCopyId,

    /// <summary>Replication rule 13: the server chooses its next timeline itself.</summary>
    IgnoreClaimedTimeline,

    /// <summary>Replication rule 14: every connected standby is assumed to have the shutdown record.</summary>
    AssumeShutdownRecord,

    /// <summary>A restored store keeps its generation, so its record is trusted.</summary>
    TrustRestoredRecord,
}
