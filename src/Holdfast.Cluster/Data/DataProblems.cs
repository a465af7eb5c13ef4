using System.Collections.Immutable;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Replication;
using Holdfast.Cluster.Roles;

namespace Holdfast.Cluster.Data;

/// <summary>Finds and describes the resources whose data is missing or different.</summary>
public static class DataProblems
{
    /// <summary>Returns the problems of a role and its instances, each with the record that it contradicts.</summary>
    public static IEnumerable<(DataRecord Record, DataProblem Problem)> Of(ClusterView view, RoleName role)
    {
        if (OfDatabase(view, role) is { } lost)
            yield return (view.ExpectedDatabase(role)!, lost);

        if (view.Data.IsEmpty || view.Roles.GetValueOrDefault(role).Value is not { } spec)
            yield break;

        var instances = spec.Mode == RoleMode.Everywhere ? view.Nodes.Keys.Select(role.On) : [role];
        var records = instances.SelectMany(_ => spec.Resources, view.ExpectedData);
        foreach (var record in records.OfType<DataRecord>())
        {
            foreach (var (node, found) in record.Mismatches)
            {
                var isInCluster = view.Nodes.GetValueOrDefault(node).Value is { Intent: not NodeIntent.Evicted };
                if (isInCluster && view.MayOwn(spec, node))
                    yield return (record, Describe(record, node, found));
            }
        }
    }

    /// <summary>Returns a problem once every member has reported an empty directory or another database.</summary>
    public static DataProblem? OfDatabase(ClusterView view, RoleName role)
    {
        if (view.PlacementOf(role) is { IsFree: false } || view.ExpectedDatabase(role) is not { } record)
            return null;

        var reports = view.Roles[role].Value.PossibleOwners.Select(node => view.CurrentReportOf(role, node)).ToList();
        if (!reports.TrueForAll(report => report is { SystemId: not null } or { State: MemberState.Stopped }))
            return null;
        ImmutableArray<string> found = [.. reports.Select(report => report!.SystemId).OfType<string>().Distinct()];
        // A copy that was set aside counts only if a rewind or an upgrade is about to put it in place.
        var replication = view.ReplicationOf(role);
        var kept =
            from copy in reports.SelectMany(report => report!.Kept)
            where copy.CopyId == replication?.Primary.Id
            select copy.SystemId;
        return record.Matches([.. found, .. kept]) ? null : Describe(record, null, found);
    }

    public static DataProblem Describe(DataRecord record, NodeName? node, ImmutableArray<string> found)
    {
        var (role, resource) = (record.Role.Role, record.Resource);
        var place = $"{record.Location} on node {node}";
        var (finding, remedy) = record.Kind switch
        {
            DataKind.FileSystem => (
                Compare("file system", $"{place} has"),
                $"Attach the right disk, or restore it with 'holdfast recover volume {role}/{resource} --vault VAULT'."
            ),
            DataKind.Database => (
                Compare("database", "its members have"),
                "Mount the members' disks, or delete the role and restore it with "
                    + "'holdfast database create --from-backup'. On new hosts, use 'holdfast recover cluster'."
            ),
            DataKind.Fleet => (
                Compare("fleet", $"{place} has"),
                "Mount its disk, or restore it with 'holdfast recover cluster'."
            ),
            DataKind.Vaults => (
                $"its vaults, but {place} has {(found.IsEmpty ? "none" : "only other vaults")}",
                "Mount its disk, or refill it from another vault with 'holdfast vault copy'."
            ),
            DataKind.JobVault => (
                Compare("vault", $"node {node} finds"),
                "Mount the right storage, or refill the new vault with 'holdfast vault copy' before you accept it."
            ),
            DataKind.DataPlaces => (
                $"to use a disk of its role, as it did before, but on node {node} it writes to "
                    + string.Join(" and ", found.Except(record.Ids)),
                "Correct its configuration on that node, and then move the role there or restart it."
            ),
            _ => (
                $"data in {(record.Ids.IsEmpty ? record.Location : string.Join(" and ", record.Ids.Except(found)))}, "
                    + $"but node {node} finds it empty or missing",
                "Mount its storage, or restore it with 'holdfast restore'."
            ),
        };
        var choice = found.IsEmpty ? "start without that data" : "use what is there instead";
        return new(
            resource.Value,
            node?.Value,
            record.Ids,
            found,
            $"Resource {role}/{resource} expects {finding}.",
            $"{remedy} To {choice}, run 'holdfast resource accept-data {role} {resource}'."
        );

        string Compare(string noun, string holder) =>
            (record.Ids.IsEmpty ? $"an existing {noun}" : $"{noun} {string.Join(" or ", record.Ids)}")
            + $", but {holder} {(found.IsEmpty ? $"no {noun}" : $"{noun} {string.Join(" and ", found)}")}";
    }
}
