using Holdfast.Cluster.Data;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using static Holdfast.Cluster.Replication.PromotionVerdict;

namespace Holdfast.Cluster.Replication;

/// <summary>
/// Chooses a primary when the record is absent or stale. Any member may then hold the newest commits, so all of them must
/// have reported, and the copy with the latest timeline and the most WAL wins.
/// </summary>
internal static class MemberSurvey
{
    public static string? WhyNotCreate(ClusterView view, RoleName role, NodeName node)
    {
        if (view.Roles[role].Value.Replication!.Adopt is { } adopt && adopt != node)
            return $"is not the node whose database is adopted ({adopt})";
        foreach (var other in Others(view, role, node))
        {
            if (view.CurrentReportOf(role, other)?.CopyId is not null)
                return $"must not create a database beside the existing copy on {other}";
            if (!IsEmpty(view, role, other))
                return $"must wait until {other} reports whether it already has a copy";
        }

        return null;
    }

    public static PromotionVerdict Judge(ClusterView view, RoleName role, CopyState copy)
    {
        var record = view.ReplicationOf(role);
        if (record?.WasPromotedByHand(copy.Copy) == true)
            return Refuse("was promoted by hand");
        if (record?.HasClaim() == false)
            return Refuse("was not chosen for the forced promotion");
        if (record is null && view.ExpectedDatabase(role) is { } expected && !expected.Matches([copy.SystemId]))
            return Refuse($"has another database (system identifier {copy.SystemId}, expected {expected.Ids[0]})");

        List<CopyState> copies = [];
        foreach (var other in Others(view, role, copy.Copy.Node))
        {
            if (view.CopyOn(role, other) is { } found)
                copies.Add(found);
            else if (record is not null)
                return Refuse($"cannot be compared with a copy on {other}, and the replication record is out of date");
            else if (!IsEmpty(view, role, other))
                return Refuse($"must wait until {other} reports whether it has a newer copy");
        }

        if (copies.Find(other => other.SystemId != copy.SystemId) is { } foreign)
            return Refuse($"has a different database than {foreign.Copy.Node}");
        if (copies.Find(other => IsBeyond(other.Position, copy.Position)) is { } newer)
            return Refuse($"ends at {copy.Position}, behind {newer.Copy.Node} at {newer.Position}");
        if (record is null && !IsExpected(view, role, copy, copies))
            return Refuse("has a database from an earlier role, not the one to adopt or restore");
        if (record is null && RetirementRules.WhyOutdated(view, view.Roles[role].Value, copy, copies) is { } doubt)
            return Refuse(doubt);
        return Allow(record is null && copies.Count == 0 ? PromotionKind.Initial : PromotionKind.Recovery);
    }

    /// <summary>Whether the copy can be what the declaration asks for, and not only a leftover of the same name.</summary>
    private static bool IsExpected(ClusterView view, RoleName role, CopyState copy, List<CopyState> others) =>
        view.Roles[role].Value.Replication switch
        {
            { Adopt: { } adopt } => others.Append(copy).Any(one => one.Copy.Node == adopt),

            // A restored configuration names the database, so its restore had finished before that backup.
            { IsRestored: true } when view.ExpectedDatabase(role) is not null => true,
            { IsRestored: true } => others.Count == 0 && view.PlacementOf(role)?.Owner == copy.Copy.Node,
            _ => true,
        };

    private static bool IsBeyond(WalPosition one, WalPosition other) =>
        (one.Timeline, one.Lsn).CompareTo((other.Timeline, other.Lsn)) > 0;

    private static bool IsEmpty(ClusterView view, RoleName role, NodeName node) =>
        view.CurrentReportOf(role, node) is { State: MemberState.Stopped, CopyId: null };

    // A recorded copy counts even after its node was evicted or removed from the role.
    private static IEnumerable<NodeName> Others(ClusterView view, RoleName role, NodeName node)
    {
        DataCopy[] recorded = view.ReplicationOf(role) is { } record ? [record.Primary, .. record.Synchronous] : [];
        return view.Roles[role].Value.PossibleOwners.Union(recorded.Select(copy => copy.Node)).Except([node]);
    }
}
