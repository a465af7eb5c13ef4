using Holdfast.Vault.Blobs;
using Holdfast.Vault.Packs;

namespace Holdfast.Vault.Pruning;

/// <summary>Decides which packs stay, go, or are written anew: restic's rules, so that both leave the same.</summary>
internal static class PrunePlanner
{
    private const int FewSmallPacks = 10;

    /// <summary>Plans. Nothing that is used is lost by carrying it out, wherever it stops.</summary>
    /// <exception cref="HoldfastException"><c>prune.blobs-missing</c>, <c>prune.pack-size</c>: something used is not there whole; pruning would make it worse.</exception>
    public static PrunePlan Plan(PruneInput input, PruneOptions options)
    {
        var found = new BlobUsage(input);
        var packs = found.Packs;
        var decided = new PackChoices(input, options, found);
        foreach (var (pack, length) in input.Packs) decided.Sort(pack, length, packs.GetValueOrDefault(pack));
        decided.ForgetMissing();
        decided.ChooseRepacks();
        var (keep, survivors) = ToKeep(input, decided);
        return new()
        {
            Unreferenced = decided.Unreferenced,
            Remove = decided.Remove,
            Repack = decided.Repack,
            Forget = decided.Forget,
            Keep = keep,
            Survivors = survivors,
            Usage = decided.Remove.Concat(decided.Repack).ToDictionary(pack => pack, pack => packs[pack]),
            Statistics = decided.Statistics,
        };
    }

    /// <summary>The packs below this length are worth gathering into larger ones.</summary>
    internal static long SmallPack(PruneInput input, PruneOptions options) => options.RepackSmall ? input.TargetPackSize / 5 * 4 : input.TargetPackSize / 25;

    internal static bool WorthGathering(int smallPacks) => smallPacks >= FewSmallPacks;

    private static (Dictionary<BlobId, List<PackEntry>> Keep, Dictionary<BlobId, List<PackEntry>> Survivors) ToKeep(
        PruneInput input, PackChoices decided)
    {
        var keep = decided.Repack.ToDictionary(pack => pack, _ => new List<PackEntry>());
        Dictionary<BlobId, List<PackEntry>> survivors = [];
        var removesDuplicates = decided.Remove.Count > 0 && decided.Statistics.Duplicate.Blobs > 0;
        if (keep.Count == 0 && !removesDuplicates) return (keep, survivors);

        Predicate<PackedBlob> moves = blob => keep.ContainsKey(blob.Pack);
        Predicate<PackedBlob> goes = blob => moves(blob) || decided.Remove.Contains(blob.Pack);
        Predicate<PackedBlob> stays = blob => !goes(blob) && !decided.Forget.Contains(blob.Pack);
        foreach (var copies in BlobUsage.CopiesOfEachBlob(input.Index))
        {
            if (!copies.Exists(goes) || !input.Used.MarkFound(copies[0].Kind, copies[0].Id)) continue;

            // A copy in a pack that stays is enough.
            var (at, chosen) = copies.FindIndex(stays) is >= 0 and var staying
                ? (staying, survivors)
                : (copies.FindIndex(moves), keep);
            if (at < 0) continue;
            var (kind, id, pack, offset, length, uncompressedLength) = copies[at];
            if (!chosen.TryGetValue(pack, out var entries)) chosen[pack] = entries = [];
            entries.Add(new(kind, id, offset, length, uncompressedLength));
        }

        return (keep, survivors);
    }
}
