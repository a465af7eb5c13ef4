using System.Collections.Immutable;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;

namespace Holdfast.Cluster.Data;

/// <summary>
/// Decides which vaults a job may use. All jobs with the same location share what they know, so a new vault is accepted
/// once, and a new job cannot introduce one (ADR 141).
/// </summary>
public static class JobVaultRules
{
    /// <summary>Returns the IDs of the vaults that a job may use on a node; none if it may use any.</summary>
    /// <param name="isDirectory">Whether the location is a path, at which each node may have its own vault.</param>
    public static ImmutableArray<string> Expect(
        ClusterView view,
        RoleName role,
        ResourceSpec job,
        NodeName node,
        bool isDirectory
    )
    {
        var location = DataRecords.LocationOf(DataKind.JobVault, job);
        var records = Records(view).Where(record => record.Location == location).ToList();
        var moved = Records(view)
            .Where(record => record.Location != location && HasMovedTo(view, record, location))
            .ToList();
        return isDirectory && !moved.Exists(record => record.Role == role) && !records.Exists(IsKnownHere)
            ? [.. moved.Where(IsKnownHere).SelectMany(record => record.Ids).Distinct()]
            : [.. records.Concat(moved).SelectMany(record => record.Ids).Distinct()];

        bool IsKnownHere(DataRecord record) => record.Nodes.Contains(node);
    }

    /// <summary>
    /// Whether a job expects the same vault at a new location. A policy's job gets one only when its registered vault
    /// is moved, and that must not redirect the backups to another vault.
    /// </summary>
    public static bool FollowsItsVault(ResourceSpec job) => job.Properties.ContainsKey("policy");

    /// <summary>Returns where jobs have found the vault that is at a location, or has moved to it.</summary>
    public static IEnumerable<string> AliasesOf(ClusterView view, string location)
    {
        var here = Records(view).Where(record => record.Location == location || HasMovedTo(view, record, location));
        var ids = here.SelectMany(record => record.Ids).ToHashSet();
        return Records(view).Where(record => ids.Overlaps(record.Ids)).Select(record => record.Location);
    }

    /// <summary>Returns a job's record after it opened a vault: the same instance if nothing has changed.</summary>
    /// <param name="expected">What <see cref="Expect"/> returned for the run.</param>
    public static DataRecord AfterOpen(DataRecord record, NodeName node, ImmutableArray<string> expected, string found)
    {
        if (!expected.IsEmpty && !expected.Contains(found))
            return record.AfterCheck(node, [found]) is var refused && refused.Nodes.Contains(node)
                ? refused
                : refused with
                {
                    Nodes = refused.Nodes.Add(node),
                };

        var left = record.Mismatches.RemoveAll(mismatch => mismatch.Node == node || mismatch.Found.Contains(found));
        return left.Length == record.Mismatches.Length && record.Ids.Contains(found) && record.Nodes.Contains(node)
            ? record
            : record with
            {
                Ids = [.. record.Ids.Union([found])],
                Nodes = [.. record.Nodes.Union([node])],
                Mismatches = left,
            };
    }

    private static bool HasMovedTo(ClusterView view, DataRecord record, string location) =>
        view.FindResource(record.Role, record.Resource) is { } job
        && FollowsItsVault(job)
        && DataRecords.LocationOf(DataKind.JobVault, job) == location;

    private static IEnumerable<DataRecord> Records(ClusterView view) =>
        view.Data.Values.Select(stored => stored.Value).Where(record => record.Kind == DataKind.JobVault);
}
