using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;

namespace Holdfast.Cluster.Replication;

/// <summary>When the rewind of a database is still valid, and the record with which it ends (ADR 146).</summary>
public static class RewindRules
{
    /// <summary>Returns a role's last rewind. Any new claim makes an unfinished one fail, without a write.</summary>
    public static RewindRecord? RewindOf(this ClusterView view, RoleName role)
    {
        var rewind = view.Rewinds.GetValueOrDefault(role).Value;
        if (rewind?.IsRunning() != true)
            return rewind;

        var isValid =
            view.ReplicationOf(role) is { } record
            && (record.Epoch, record.Timeline) == (rewind.Epoch, rewind.Timeline)
            && (
                rewind.Phase == RewindPhase.Switching
                || (view.IsRunning(role) && view.PlacementOf(role)!.Epoch == rewind.Epoch)
            );
        return isValid ? rewind : rewind.Failed("The primary was stopped, restarted or replaced meanwhile.");
    }

    /// <summary>
    /// The record in which the restored copy is the stopped primary, and its standbys are to be cloned.
    /// </summary>
    public static ReplicationRecord Complete(ClusterView view, RoleName role, CopyState restored, Epoch epoch) =>
        new()
        {
            SystemId = restored.SystemId,
            Primary = restored.Copy,
            Epoch = epoch,
            Timeline = restored.Position.Timeline,
            FloorLsn = restored.Position.Lsn,
            CleanStop = new(restored.Position, []),
            Discarded =
            [
                .. from member in view.ReportsOf(role)
                where member.Node != restored.Copy.Node && member.Report.SystemId == restored.SystemId
                where member.Report.CopyId is not null && !MayBeHeld(view.ReplicationOf(role)!, member.Report)
                select new DataCopy(member.Node, member.Report.CopyId!),
            ],
            Unclaimed = view.ReplicationOf(role)!.Unclaimed,
            NeedsBackup = true,
        };

    // Such a copy may have commits that this role never had, so it is compared first (replication rule 18).
    private static bool MayBeHeld(ReplicationRecord record, MemberReport report) =>
        report is { Problem: not null, Position: { } position } && position.Timeline != record.Timeline;
}
