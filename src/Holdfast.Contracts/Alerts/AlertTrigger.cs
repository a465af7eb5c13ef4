using System.Text.Json.Serialization;

namespace Holdfast.Contracts.Alerts;

/// <summary>What an alert rule is about.</summary>
public enum AlertTrigger
{
    /// <summary>The last run of a job failed.</summary>
    [JsonStringEnumMemberName("job-failed")]
    JobFailed,

    /// <summary>The last run of a job was missed.</summary>
    [JsonStringEnumMemberName("job-missed")]
    JobMissed,

    /// <summary>The newest snapshot of a thing is older than its policy allows.</summary>
    [JsonStringEnumMemberName("rpo-broken")]
    RpoBroken,

    /// <summary>A thing would take longer to be back than its policy allows.</summary>
    [JsonStringEnumMemberName("rto-broken")]
    RtoBroken,

    /// <summary>A thing's last proof of restore is older than its policy allows; or, value in seconds, than the rule's threshold.</summary>
    [JsonStringEnumMemberName("verification-old")]
    VerificationOld,

    /// <summary>One loss more and something would be offline.</summary>
    [JsonStringEnumMemberName("redundancy-lost")]
    RedundancyLost,

    /// <summary>A role failed, or waits for what the cluster cannot do by itself.</summary>
    [JsonStringEnumMemberName("role-failed")]
    RoleFailed,

    /// <summary>A role changed its owner unplanned, again and again.</summary>
    [JsonStringEnumMemberName("role-flapping")]
    RoleFlapping,

    /// <summary>A node is down.</summary>
    [JsonStringEnumMemberName("node-down")]
    NodeDown,

    /// <summary>A node says that something of it runs out.</summary>
    [JsonStringEnumMemberName("node-unhealthy")]
    NodeUnhealthy,

    /// <summary>The cluster's store cannot be reached.</summary>
    [JsonStringEnumMemberName("store-unreachable")]
    StoreUnreachable,

    /// <summary>A certificate runs out; value in seconds left.</summary>
    [JsonStringEnumMemberName("certificate-expiring")]
    CertificateExpiring,

    /// <summary>A disk or a vault runs full; value in percent free.</summary>
    [JsonStringEnumMemberName("disk-low")]
    DiskLow,

    /// <summary>The repository database does not answer.</summary>
    [JsonStringEnumMemberName("database-down")]
    DatabaseDown,

    /// <summary>Messages of a channel are not delivered.</summary>
    [JsonStringEnumMemberName("channel-failing")]
    ChannelFailing,

    /// <summary>A mount, instant restore, iSCSI target or virtual machine reports a problem. Needs record format 2.</summary>
    [JsonStringEnumMemberName("recovery-problem")]
    RecoveryProblem,

    /// <summary>The brake of a sync holds changes. This and the following need record format 2.</summary>
    [JsonStringEnumMemberName("sync-held")]
    SyncHeld,

    /// <summary>A sync lacks an endpoint or a node to run on.</summary>
    [JsonStringEnumMemberName("sync-waiting")]
    SyncWaiting,

    /// <summary>An endpoint of a monitor is behind; value in seconds.</summary>
    [JsonStringEnumMemberName("sync-lag")]
    SyncLag,

    /// <summary>Some files cannot be synced.</summary>
    [JsonStringEnumMemberName("sync-file-errors")]
    SyncFileErrors,

    /// <summary>A sync had a conflict within the last day.</summary>
    [JsonStringEnumMemberName("sync-conflict")]
    SyncConflict,

    /// <summary>The last run of a sync failed or was missed.</summary>
    [JsonStringEnumMemberName("sync-failed")]
    SyncFailed,

    /// <summary>A replicated database has no primary that admits clients.</summary>
    [JsonStringEnumMemberName("database-no-primary")]
    DatabaseNoPrimary,

    /// <summary>The commits of a replicated database wait for a standby.</summary>
    [JsonStringEnumMemberName("database-writes-blocked")]
    DatabaseWritesBlocked,

    /// <summary>A replicated database could not fail over automatically.</summary>
    [JsonStringEnumMemberName("database-no-failover")]
    DatabaseNoFailover,

    /// <summary>A member of a replicated database is down, has failed or is not streaming.</summary>
    [JsonStringEnumMemberName("database-member-down")]
    DatabaseMemberDown,

    /// <summary>A standby is more than max-lag behind.</summary>
    [JsonStringEnumMemberName("database-member-lag")]
    DatabaseMemberLag,

    /// <summary>A promotion within the last day may have lost commits.</summary>
    [JsonStringEnumMemberName("database-data-loss")]
    DatabaseDataLoss,

    /// <summary>A member keeps WAL that the current primary lacks.</summary>
    [JsonStringEnumMemberName("database-diverged-wal")]
    DatabaseDivergedWal,

    /// <summary>A part of the management history cannot be copied or moved.</summary>
    [JsonStringEnumMemberName("history-incomplete")]
    HistoryIncomplete,

    /// <summary>Nobody has confirmed saving the recovery sheet of a vault with a sealed password.</summary>
    [JsonStringEnumMemberName("recovery-sheet-unsaved")]
    RecoverySheetUnsaved,

    /// <summary>A registered vault is missing or does not answer.</summary>
    [JsonStringEnumMemberName("vault-unreachable")]
    VaultUnreachable,

    /// <summary>No node has a cluster shared volume attached, or a current copy of a replicated disk.</summary>
    [JsonStringEnumMemberName("volume-unavailable")]
    VolumeUnavailable,

    /// <summary>A member cannot mount a cluster shared volume, or a replicated disk is not redundant.</summary>
    [JsonStringEnumMemberName("volume-degraded")]
    VolumeDegraded,

    /// <summary>A volume recovery holds a role, and is not writing.</summary>
    [JsonStringEnumMemberName("recovery-unfinished")]
    RecoveryUnfinished,

    /// <summary>An item has an open coverage gap. Needs record format 3.</summary>
    [JsonStringEnumMemberName("coverage-gap")]
    CoverageGap,

    /// <summary>A virtual machine is paused after a disk error. Needs record format 3.</summary>
    [JsonStringEnumMemberName("vm-paused")]
    VmPaused,

    /// <summary>The guest agent or the qemu of a virtual machine does not answer. Needs record format 3.</summary>
    [JsonStringEnumMemberName("vm-unresponsive")]
    VmUnresponsive,

    /// <summary>An API token that is in use expires within 7 days. Needs record format 3.</summary>
    [JsonStringEnumMemberName("token-expiring")]
    TokenExpiring,

    /// <summary>A sign-in had the correct password but a wrong code. Needs record format 3.</summary>
    [JsonStringEnumMemberName("second-factor-failed")]
    SecondFactorFailed,

    /// <summary>A second factor, or the requirement to have one, was removed. Needs record format 3.</summary>
    [JsonStringEnumMemberName("second-factor-removed")]
    SecondFactorRemoved,

    /// <summary>The identity provider does not answer. Needs record format 3.</summary>
    [JsonStringEnumMemberName("sso-unavailable")]
    SsoUnavailable,

    /// <summary>A fleet machine has made no contact for longer than its limit. Needs record format 3.</summary>
    [JsonStringEnumMemberName("fleet-machine-silent")]
    FleetMachineSilent,

    /// <summary>A fleet machine's vault is full, or its retention, check or copy failed. Needs record format 3.</summary>
    [JsonStringEnumMemberName("fleet-vault-problem")]
    FleetVaultProblem,

    /// <summary>A restore that the server gave to a fleet machine did not complete. Needs record format 3.</summary>
    [JsonStringEnumMemberName("fleet-restore-failed")]
    FleetRestoreFailed,

    /// <summary>The fleet server does not answer, or refuses the jobs of the policies. Needs record format 3.</summary>
    [JsonStringEnumMemberName("fleet-server-problem")]
    FleetServerProblem,

    /// <summary>A scheduled report cannot be delivered. Needs record format 3.</summary>
    [JsonStringEnumMemberName("report-failed")]
    ReportFailed,
}
