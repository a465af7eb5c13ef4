using System.Collections.Immutable;
using Holdfast.Contracts.Alerts;

namespace Holdfast.Management.Alerts;

/// <summary>The rules of a cluster that nobody wrote rules for: what is no longer protected or not served is critical, what must not get worse is a warning.</summary>
public static class DefaultAlertRules
{
    /// <summary>The name that stands for the default channel; see <see cref="AlertRouting.DefaultChannel"/>.</summary>
    public const string Channel = "admins";

    /// <summary>Gets the rules.</summary>
    public static ImmutableArray<AlertRule> All { get; } =
    [
        Rule("job-failed", AlertTrigger.JobFailed, AlertSeverity.Warning),
        Rule("job-missed", AlertTrigger.JobMissed, AlertSeverity.Warning),
        Rule("rpo-broken", AlertTrigger.RpoBroken, AlertSeverity.Critical),
        Rule("coverage-gap", AlertTrigger.CoverageGap, AlertSeverity.Warning) with { For = TimeSpan.FromSeconds(30) },
        Rule("vault-unreachable", AlertTrigger.VaultUnreachable, AlertSeverity.Critical),
        Rule("rto-broken", AlertTrigger.RtoBroken, AlertSeverity.Warning),
        Rule("verification-old", AlertTrigger.VerificationOld, AlertSeverity.Warning),
        // A takeover or a restart is over sooner, and is no news.
        Rule("redundancy-lost", AlertTrigger.RedundancyLost, AlertSeverity.Warning) with { For = TimeSpan.FromMinutes(2) },
        Rule("node-down", AlertTrigger.NodeDown, AlertSeverity.Warning) with { For = TimeSpan.FromSeconds(30) },
        Rule("role-failed", AlertTrigger.RoleFailed, AlertSeverity.Critical) with { For = TimeSpan.FromSeconds(10) },
        Rule("vm-paused", AlertTrigger.VmPaused, AlertSeverity.Critical),
        Rule("vm-unresponsive", AlertTrigger.VmUnresponsive, AlertSeverity.Warning) with { For = TimeSpan.FromSeconds(30) },
        Rule("role-flapping", AlertTrigger.RoleFlapping, AlertSeverity.Warning) with { Count = 3, Within = TimeSpan.FromHours(1) },
        Rule("node-unhealthy", AlertTrigger.NodeUnhealthy, AlertSeverity.Warning) with { For = TimeSpan.FromMinutes(1) },
        Rule("store-unreachable", AlertTrigger.StoreUnreachable, AlertSeverity.Critical) with { For = TimeSpan.FromSeconds(30) },
        Rule("certificate-expiring", AlertTrigger.CertificateExpiring, AlertSeverity.Warning),
        Rule("certificate-expires-at-once", AlertTrigger.CertificateExpiring, AlertSeverity.Critical) with { Threshold = 7 * 86400 },
        // Every node has to be up for a while before it is replaced, and it takes somebody to say so.
        Rule("authority-expiring", AlertTrigger.CertificateExpiring, AlertSeverity.Warning) with { Subjects = ["certificate:authority"], Threshold = 180 * 86400 },
        Rule("disk-low", AlertTrigger.DiskLow, AlertSeverity.Warning) with { For = TimeSpan.FromMinutes(5) },
        Rule("disk-nearly-full", AlertTrigger.DiskLow, AlertSeverity.Critical) with { Threshold = 3 },
        Rule("database-down", AlertTrigger.DatabaseDown, AlertSeverity.Warning) with { For = TimeSpan.FromMinutes(1) },
        Rule("channel-failing", AlertTrigger.ChannelFailing, AlertSeverity.Warning),
        Rule("recovery-problem", AlertTrigger.RecoveryProblem, AlertSeverity.Critical),
        Rule("sync-held", AlertTrigger.SyncHeld, AlertSeverity.Critical),
        Rule("sync-waiting", AlertTrigger.SyncWaiting, AlertSeverity.Warning) with { For = TimeSpan.FromMinutes(5) },
        Rule("sync-lag", AlertTrigger.SyncLag, AlertSeverity.Warning) with { For = TimeSpan.FromMinutes(5) },
        Rule("sync-file-errors", AlertTrigger.SyncFileErrors, AlertSeverity.Warning) with { For = TimeSpan.FromMinutes(5) },
        Rule("sync-conflict", AlertTrigger.SyncConflict, AlertSeverity.Warning),
        Rule("sync-failed", AlertTrigger.SyncFailed, AlertSeverity.Warning) with { For = TimeSpan.FromMinutes(1) },
        Rule("database-no-primary", AlertTrigger.DatabaseNoPrimary, AlertSeverity.Critical) with { For = TimeSpan.FromMinutes(1) },
        Rule("database-writes-blocked", AlertTrigger.DatabaseWritesBlocked, AlertSeverity.Critical) with { For = TimeSpan.FromMinutes(1) },
        Rule("database-no-failover", AlertTrigger.DatabaseNoFailover, AlertSeverity.Warning) with { For = TimeSpan.FromMinutes(2) },
        Rule("database-member-down", AlertTrigger.DatabaseMemberDown, AlertSeverity.Warning) with { For = TimeSpan.FromMinutes(5) },
        Rule("database-member-lag", AlertTrigger.DatabaseMemberLag, AlertSeverity.Warning) with { For = TimeSpan.FromMinutes(5) },
        Rule("database-data-loss", AlertTrigger.DatabaseDataLoss, AlertSeverity.Critical),
        Rule("database-diverged-wal", AlertTrigger.DatabaseDivergedWal, AlertSeverity.Warning),
        Rule("volume-unavailable", AlertTrigger.VolumeUnavailable, AlertSeverity.Critical) with { For = TimeSpan.FromSeconds(30) },
        Rule("volume-degraded", AlertTrigger.VolumeDegraded, AlertSeverity.Warning) with { For = TimeSpan.FromMinutes(1) },
        Rule("recovery-unfinished", AlertTrigger.RecoveryUnfinished, AlertSeverity.Critical) with { For = TimeSpan.FromMinutes(2) },
        Rule("recovery-sheet-unsaved", AlertTrigger.RecoverySheetUnsaved, AlertSeverity.Warning),
        Rule("token-expiring", AlertTrigger.TokenExpiring, AlertSeverity.Warning),
        Rule("second-factor-failed", AlertTrigger.SecondFactorFailed, AlertSeverity.Warning) with { Count = 5, Within = TimeSpan.FromDays(1) },
        Rule("second-factor-removed", AlertTrigger.SecondFactorRemoved, AlertSeverity.Warning),
        Rule("sso-unavailable", AlertTrigger.SsoUnavailable, AlertSeverity.Warning) with { For = TimeSpan.FromMinutes(5) },
        Rule("fleet-machine-silent", AlertTrigger.FleetMachineSilent, AlertSeverity.Warning),
        Rule("fleet-vault-problem", AlertTrigger.FleetVaultProblem, AlertSeverity.Warning),
        Rule("fleet-restore-failed", AlertTrigger.FleetRestoreFailed, AlertSeverity.Warning),
        Rule("fleet-server-problem", AlertTrigger.FleetServerProblem, AlertSeverity.Critical) with { For = TimeSpan.FromMinutes(1) },
        Rule("report-failed", AlertTrigger.ReportFailed, AlertSeverity.Warning),
        Rule("history-incomplete", AlertTrigger.HistoryIncomplete, AlertSeverity.Warning) with { For = TimeSpan.FromHours(1) },
    ];

    private static AlertRule Rule(string name, AlertTrigger trigger, AlertSeverity severity) => new() { Name = name, Trigger = trigger, Severity = severity, Escalation = [new EscalationStep(TimeSpan.Zero, [Channel])] };
}
