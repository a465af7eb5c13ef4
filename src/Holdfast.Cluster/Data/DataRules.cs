using System.Collections.Immutable;
using Holdfast.Cluster.Naming;

namespace Holdfast.Cluster.Data;

/// <summary>Compares the IDs that a node found with a record (ADR 141). No IDs means no data.</summary>
public static class DataRules
{
    private const int MaxIds = 32;

    /// <summary>
    /// A guest needs all of its images. Otherwise one known ID is enough, because vaults come and go.
    /// </summary>
    public static bool Matches(this DataRecord record, ImmutableArray<string> found) =>
        record.Kind == DataKind.DataPlaces ? DataPlaces.Match(record, found)
        : record.Ids.IsEmpty ? !found.IsEmpty
        : record.Kind == DataKind.DiskImages ? record.Ids.All(found.Contains)
        : record.Ids.Intersect(found, StringComparer.OrdinalIgnoreCase).Any();

    /// <summary>Returns the record after a node's check: the same instance if there is nothing to store.</summary>
    public static DataRecord AfterCheck(this DataRecord record, NodeName node, ImmutableArray<string> found)
    {
        var earlier = record.Mismatches.FirstOrDefault(mismatch => mismatch.Node == node);
        var others = record.Mismatches.RemoveAll(mismatch => mismatch.Node == node);
        if (!record.Matches(found))
        {
            var isKnown = earlier?.Found.SequenceEqual(found) == true;
            return isKnown ? record : record with { Mismatches = others.Add(new(node, found)) };
        }

        // The order must stay, because backups know a disk by its last ID.
        if (found.All(record.Ids.Contains))
            return earlier is null ? record : record with { Mismatches = others };
        var ids = found.Union(record.Ids, StringComparer.OrdinalIgnoreCase);
        var kept = record.Kind is DataKind.Vaults or DataKind.DataPlaces ? ids.Take(MaxIds) : ids;
        return record with { Ids = [.. kept], Mismatches = others };
    }

    /// <summary>
    /// Returns the record after an administrator has accepted what was found; null if that is no data.
    /// </summary>
    /// <param name="keep">Whether the recorded data stays valid too.</param>
    public static DataRecord? Accept(this DataRecord record, ImmutableArray<string> found, bool keep)
    {
        if (found.IsEmpty || (record.Kind == DataKind.DataPlaces && !keep))
            return null;
        var next = record with { Ids = keep ? [.. found.Union(record.Ids)] : found, ForeignId = null };
        return next with { Mismatches = next.Mismatches.RemoveAll(mismatch => next.Matches(mismatch.Found)) };
    }
}
