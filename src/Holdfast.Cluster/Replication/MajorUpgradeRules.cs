using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;

namespace Holdfast.Cluster.Replication;

/// <summary>The records with which a major upgrade ends or is rolled back (ADR 107).</summary>
public static class MajorUpgradeRules
{
    /// <summary>The record of the upgraded database, whose only copy has just been shut down.</summary>
    /// <param name="old">The former database's record, with the position at which <c>pg_upgrade</c> left it.</param>
    /// <param name="oldBin">The role's <c>bin</c> until now.</param>
    public static ReplicationRecord Complete(ReplicationRecord old, string? oldBin, CopyState upgraded, Epoch epoch) =>
        new()
        {
            SystemId = upgraded.SystemId,
            Primary = upgraded.Copy,
            Epoch = epoch,
            Timeline = upgraded.Position.Timeline,
            FloorLsn = upgraded.Position.Lsn,
            CleanStop = new(upgraded.Position, []),
            Upgrade = old.Upgrade! with { Phase = MajorUpgradePhase.Done },
            Replaced = new(WithoutUpgrade(old), oldBin, CanReturn: true),
            NeedsBackup = true,
        };

    /// <summary>The record from before the upgrade. Commit it only while the role has no owner.</summary>
    public static ReplicationRecord RollBack(ReplicationRecord upgraded, string? bin) =>
        upgraded.Replaced!.Record with
        {
            Replaced = new(WithoutUpgrade(upgraded), bin, CanReturn: false),
            NeedsBackup = true,
        };

    /// <summary>The version of the copy that the upgraded primary kept; null if there is none to return to.</summary>
    public static int? RollbackVersion(this ClusterView view, RoleName role) =>
        view.ReplicationOf(role)?.Replaced is { CanReturn: true, Record.Primary: var copy }
        && view.Roles[role].Value.PossibleOwners.Contains(copy.Node)
            ? view.ReportOf(role, copy.Node)?.Kept.FirstOrDefault(kept => kept.CopyId == copy.Id)?.Major
            : null;

    /// <summary>What becomes of an upgrade when a primary begins for any other reason.</summary>
    internal static MajorUpgrade? Interrupt(MajorUpgrade? upgrade) =>
        upgrade?.IsRunning() == true ? upgrade.Failed("The primary was restarted or replaced meanwhile.") : upgrade;

    private static ReplicationRecord WithoutUpgrade(ReplicationRecord record) =>
        record with
        {
            Upgrade = null,
            Replaced = null,
            NeedsBackup = false,
        };
}
