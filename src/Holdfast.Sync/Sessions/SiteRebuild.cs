using Holdfast.Sync.Model;
using Holdfast.Sync.Reconciling;
using Holdfast.Sync.Versions;

namespace Holdfast.Sync.Sessions;

/// <summary>Exempts a rebuilt web site from the brake, if the destination can keep its old files for undo.</summary>
/// <remarks>
/// Counting new files against deleted ones would not do: ransomware also replaces each file with one of another name.
/// </remarks>
internal static class SiteRebuild
{
    /// <param name="plan">A one-way plan.</param>
    /// <param name="undoSpace">See <see cref="BrakeOptions.UndoSpace"/>.</param>
    public static async Task ExemptAsync(
        List<PlanItem> plan,
        Connection destination,
        long undoSpace,
        CancellationToken cancellationToken
    )
    {
        // Uploads, photos and dumps can have such names too, but only a site has scripts or style sheets among them.
        var assets = FindReplacedAssets(plan);
        if (!assets.Exists(IsScriptOrStyle))
            return;

        // The pages name the assets, so they all change too.
        var pages = plan.Where(item => item.Loss == Loss.Overwritten && item.Path.Name.EndsWith(".html"u8));
        var displaced = plan.Where(item => item.Loss != Loss.None).Select(item => item.Path);
        var kept = (await destination.LookupAsync(displaced, cancellationToken)).Sum(entry => OnDisk(entry.Size));
        var free = destination.Description.FreeBytes - plan.Sum(item => OnDisk(item.Bytes));
        if (kept > undoSpace || !VersionQuota.SurelyKeeps(kept, free))
            return;
        foreach (var item in assets.Concat(pages))
            item.Loss = Loss.None;

        static long OnDisk(long size) => size + VersionQuota.BlockSize;
    }

    private static bool IsScriptOrStyle(PlanItem item) =>
        Path.GetExtension(item.Path.ToText()) is ".js" or ".mjs" or ".css";

    // Pairs deleted files one to one with new files whose paths differ only in a hash.
    private static List<PlanItem> FindReplacedAssets(List<PlanItem> plan)
    {
        var deleted = plan.FindAll(item => item is { Loss: Loss.Deleted, Kind: EntryKind.File });
        if (deleted.Count == 0)
            return [];

        // A rename that is no loss has already replaced its own origin.
        var successors = plan.Where(item => item is { Phase: Phase.Create, Kind: EntryKind.File, Size: > 0 })
            .Where(item => item.MovedFrom is null || item.Loss != Loss.None)
            .Select(item => HashedName.WithoutHash(item.Path))
            .OfType<string>()
            .CountBy(name => name)
            .ToDictionary();
        return
        [
            .. deleted
                .GroupBy(item => HashedName.WithoutHash((item.MovedFrom ?? item).Path))
                .SelectMany(builds => builds.Take(builds.Key is { } name ? successors.GetValueOrDefault(name) : 0)),
        ];
    }
}
