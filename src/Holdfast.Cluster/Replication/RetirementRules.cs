using System.Collections.Immutable;
using Holdfast.Cluster.Data;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;

namespace Holdfast.Cluster.Replication;

/// <summary>What a deleted role leaves behind, and which of it a new role may trust (replication rule 17).</summary>
public static class RetirementRules
{
    public static bool AreSupported(ClusterView view) => view.Settings?.Format >= DeletedDatabase.RetirementFormat;

    public static DeletedDatabase? DeletedDatabaseOf(this ClusterView view, RoleName role) =>
        view.DeletedDatabases.GetValueOrDefault(role).Value;

    /// <summary>What to keep when a role is deleted; null unless it is a database that had a primary.</summary>
    public static DeletedDatabase? Remember(ClusterView view, RoleName name)
    {
        if (
            view.Roles.GetValueOrDefault(name).Value is not { Replication: not null } role
            || view.ReplicationOf(name) is not { } record
            || !record.HasClaim()
        )
            return null;

        var members = role.PossibleOwners.Union([record.Primary.Node]).Select(role.DirectoryOn).ToList();
        var deleted = new DeletedDatabase(
            record.Primary.Node,
            members.ToImmutableSortedDictionary(member => member.Node.Value, member => member.Path)
        );
        if (!AreSupported(view))
            return deleted;

        // The last report of a member that has left stays until its role is deleted.
        var earlier = view.DeletedDatabaseOf(name);
        var known = view.ReportsOf(name).Select(member => role.DirectoryOn(member.Node));
        return deleted with
        {
            Retirement = new(
                record.SystemId,
                record.CleanStop?.Position ?? new(record.Timeline, record.FloorLsn),
                PromotionRules.IsStale(view, name, record) ? [] : [.. record.LosslessCopies.Except(record.Discarded)],
                [.. known.Union(earlier?.AllDirectories() ?? []).Except(members)],
                Math.Max(record.Timeline, earlier?.Retirement?.LastTimeline ?? 0)
            ),
        };
    }

    /// <summary>The directories of its last members, and of the retired ones.</summary>
    public static IEnumerable<MemberLocation> AllDirectories(this DeletedDatabase deleted) =>
        deleted
            .Directories.Select(member => new MemberLocation(new(member.Key), member.Value))
            .Concat(deleted.Retirement?.Retired ?? []);

    /// <summary>Whether a role has the last primary's directory among its members.</summary>
    public static bool IsContinuedBy(this DeletedDatabase deleted, RoleSpec role) =>
        role.PossibleOwners.Contains(deleted.Primary)
        && role.DirectoryOn(deleted.Primary).Path == deleted.Directories.GetValueOrDefault(deleted.Primary.Value);

    /// <summary>
    /// Why the most advanced copy of a role that has never had a primary may lack commits, as the end of a sentence
    /// that starts with its node; null if it has them all.
    /// </summary>
    internal static string? WhyOutdated(ClusterView view, RoleSpec role, CopyState copy, List<CopyState> others)
    {
        if (IsNew(view, role, copy, others))
            return null;

        var deleted = view.DeletedDatabaseOf(role.Name);
        if (deleted is null || (deleted.Retirement is { } other && other.SystemId != copy.SystemId))
        {
            // A restored configuration, or an administrator, has named the database.
            return view.ExpectedDatabase(role.Name) is null
                ? "has a copy from an earlier role, and no record shows that it has the latest commits"
                : null;
        }

        var copies = others.Append(copy).Select(one => one.Copy).ToList();
        var isCurrent = deleted.Retirement is { } end
            ? copies.Intersect(end.Current).Any()
                && copy.Position.Timeline == end.End.Timeline
                && copy.Position.Lsn >= end.End.Lsn
            : deleted.IsContinuedBy(role) && copies.Exists(one => one.Node == deleted.Primary);
        if (isCurrent)
            return null;

        var remedy = deleted.IsContinuedBy(role) ? "" : ". To keep them, make that node and directory a member";
        return "has a copy that may be outdated, because the deleted role of this name left its latest commits in "
            + deleted.DescribeLatest()
            + remedy;
    }

    // Only a promotion makes a member writable, and each one begins a timeline. An adopted or restored database has
    // timelines of its own, and the node that was given the role to create it has the only copy.
    private static bool IsNew(ClusterView view, RoleSpec role, CopyState copy, List<CopyState> others) =>
        copy.Position.Timeline == 1
        || (
            role.Replication is { Adopt: not null } or { IsRestored: true }
            && others.Count == 0
            && view.PlacementOf(role.Name)?.Owner == copy.Copy.Node
        );
}
