using Holdfast.Contracts.Helpers.Vaults;
using Holdfast.Contracts.Vaults;

namespace Holdfast.Management.Vaults;

/// <summary>What rehearsals of the product's own commands come to, for people who do not see their output: pure.</summary>
internal static class WorkPreviews
{
    private const string Nothing = "Nothing was changed.";

    public static VaultWorkAnswer Of(ForgetLine plan)
    {
        IReadOnlyList<JudgedSnapshot> all =
        [
            .. from chain in plan.Groups
               from judged in (IEnumerable<(SnapshotLine Snapshot, IReadOnlyList<string>? Reasons)>)[.. chain.Keep.Select(kept => (kept.Snapshot, (IReadOnlyList<string>?)kept.Reasons)), .. chain.Remove.Select(gone => (gone, (IReadOnlyList<string>?)null))]
               orderby judged.Snapshot.Time descending
               select new JudgedSnapshot(judged.Snapshot.Id, judged.Snapshot.Time, judged.Snapshot.Hostname, judged.Snapshot.Paths, judged.Reasons is not null, judged.Reasons ?? [],
                   judged.Snapshot.Consistency ?? Contracts.History.SnapshotRow.UnknownConsistency, judged.Snapshot.SafetyCopy == true),
        ];
        var gone = all.Count(snapshot => !snapshot.Stays);
        return new(null, null, gone == 0 ? $"No snapshot would be forgotten. {Nothing}" : $"{gone} of {Plural.Of(all.Count, "snapshot")} would be forgotten. {Nothing}", Snapshots: all, Found: plan.Warnings, Figures: new Dictionary<string, long> { ["snapshots"] = all.Count, ["forgotten"] = gone });
    }

    public static VaultWorkAnswer Of(PruneLine plan)
    {
        var reason = MergedIn(plan) is > 0 and var count ? $"{count} WAL snapshots would be merged. " : "";
        var figures = new Dictionary<string, long> { ["bytesFreed"] = plan.Freed, ["bytesUnused"] = plan.UnusedAfter };
        if (plan.Trash is { } trash)
        {
            figures["purged"] = trash;
            reason += $"{Plural.Of(trash, "snapshot")} in the trash would be deleted permanently. ";
        }

        if (plan.Retained > 0)
        {
            figures["bytesRetained"] = plan.Retained;
            reason += "The bucket is versioned, so it keeps deleted data. ";
        }

        return new(null, null, reason + Nothing, Figures: figures);
    }

    // A node of an earlier release does not report it.
    private static int MergedIn(PruneLine plan) =>
        plan.Statistics.TryGetProperty("walSnapshotsMerged", out var parts) ? parts.GetInt32() : 0;

    public static VaultWorkAnswer Of(SeedLine plan) =>
        new(null, null, plan.Complete ? $"{Plural.Of(plan.Snapshots.Count, "snapshot")} would be copied. {Nothing}" : $"The seed is incomplete and would be rejected. {Nothing}", Found: plan.Missing, Figures: new Dictionary<string, long> { ["snapshots"] = plan.Snapshots.Count });

    public static VaultWorkAnswer Of(RepairLine plan) =>
        new(null, null, plan.Found.Count + plan.Snapshots.Count == 0 ? "There is nothing to repair." : Nothing, Found: [.. plan.Found, .. plan.Snapshots.Select(snapshot => $"snapshot {snapshot.Before[..8]} would be rewritten")],
            Figures: new Dictionary<string, long> { ["found"] = plan.Found.Count, ["snapshots"] = plan.Snapshots.Count },
            DamagedSnapshots: plan.UnreadableSnapshots?.Concat(plan.Snapshots.Select(one => one.Before)).ToList());
}
