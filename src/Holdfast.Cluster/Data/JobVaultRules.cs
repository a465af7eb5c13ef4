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
    public static ImmutableArray<string> Expect(ClusterView view, ResourceSpec job, NodeName node, bool isDirectory)
    {
        var location = DataRecords.LocationOf(DataKind.JobVault, job);
        var records = view
            .Data.Values.Select(stored => stored.Value)
            .Where(record => record.Kind == DataKind.JobVault && record.Location == location)
            .ToList();
        return isDirectory && !records.Exists(record => record.Nodes.Contains(node))
            ? []
            : [.. records.SelectMany(record => record.Ids).Distinct()];
    }

    /// <summary>Returns a job's record after it opened a vault: the same instance if nothing has changed.</summary>
    /// <param name="expected">What <see cref="Expect"/> returned for the run.</param>
    public static DataRecord AfterOpen(DataRecord record, NodeName node, ImmutableArray<string> expected, string found)
    {
        if (!expected.IsEmpty && !expected.Contains(found))
            return record.AfterCheck(node, [found]);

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
}
