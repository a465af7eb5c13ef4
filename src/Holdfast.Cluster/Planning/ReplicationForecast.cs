using System.Collections.Immutable;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Replication;
using Holdfast.Cluster.Roles;

namespace Holdfast.Cluster.Planning;

/// <summary>
/// What the members of replicated roles would do in a what-if. A standby keeps its present lag, and one that is not
/// streaming now is not counted on.
/// </summary>
internal static class ReplicationForecast
{
    /// <summary>The view once every running primary has stopped, been promoted or replaced its lost standbys.</summary>
    public static ClusterView Settle(ClusterView view, DateTimeOffset wall) =>
        view.Replicated().Aggregate(view, (before, role) => Settle(before, role, wall));

    /// <summary>The roles that have a primary whose commits would wait.</summary>
    public static ImmutableSortedSet<RoleName> Blocked(ClusterView view) =>
        [
            .. from role in view.Replicated()
            where
                role.Replication!.BlocksWithoutStandby
                && view.PrimaryReportOf(role.Name) is { } primary
                && !primary.Standbys.Any(link => role.Replication.MayBeSynchronous(link.Node))
            select role.Name,
        ];

    private static ClusterView Settle(ClusterView view, RoleSpec role, DateTimeOffset wall)
    {
        var name = role.Name;
        if (
            view.ReplicationOf(name) is not { } record
            || view.LiveOwnerOf(name) is not { } owner
            || view.CopyOn(name, owner) is not { } copy
            || view.ReportOf(name, record.Primary.Node) is not { Position: { } end } former
        )
        {
            return view;
        }

        var placement = view.PlacementOf(name)!;
        var links = former
            .Standbys.Where(link => link.IsStreaming && view.CopyOn(name, link.Node) is not null)
            .ToList();
        if (placement.Phase == PlacementPhase.Releasing)
        {
            var holders = links
                .Where(link => end.Lsn - link.FlushLsn <= role.Replication!.MaxLagBytes)
                .Select(link => view.CopyOn(name, link.Node)!.Copy);
            return placement.Epoch == record.Epoch
                ? With(view, name, record with { CleanStop = new(end, [.. holders]) })
                : view;
        }

        if (placement.Epoch != record.Epoch)
        {
            if (view.CopyOn(name, record.Primary.Node) is { } rejoining)
            {
                links.Add(new(rejoining.Copy.Node, end.Lsn, end.Lsn, IsStreaming: true, IsSynchronous: false));
                view = With(
                    view,
                    name,
                    rejoining.Copy.Node,
                    former with
                    {
                        State = MemberState.Standby,
                        Standbys = [],
                    }
                );
            }

            record = PromotionRules.Claim(
                view,
                name,
                copy with
                {
                    Position = end,
                },
                PromotionKind.Failover,
                placement.Epoch,
                wall
            );
        }

        var primary = view.ReportOf(name, owner)! with
        {
            State = MemberState.Primary,
            Position = end with { Timeline = record.Timeline },
            Standbys = [.. links.Where(link => link.Node != owner)],
        };
        view = With(With(view, name, owner, primary), name, record);
        var sample = new PrimarySample([], primary.Standbys, end.Lsn);
        var chosen = SynchronousRules.Choose(
            role.Replication!,
            record,
            sample,
            SynchronousRules.Standbys(view, name, owner)
        );
        return chosen.IsEmpty && role.Replication!.BlocksWithoutStandby
            ? view
            : With(view, name, record with { Synchronous = chosen });
    }

    private static ClusterView With(ClusterView view, RoleName role, ReplicationRecord record) =>
        view with
        {
            Replications = view.Replications.SetItem(role, new(record, view.Revision)),
        };

    private static ClusterView With(ClusterView view, RoleName role, NodeName node, MemberReport report) =>
        view with
        {
            Members = view.Members.SetItem(role.On(node), new(report, view.Revision)),
        };
}
