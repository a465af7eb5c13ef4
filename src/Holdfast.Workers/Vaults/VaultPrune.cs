using Holdfast.Protection.Databases;
using Holdfast.Vault.Pruning;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Workers.Vaults;

/// <summary>The prune of commands and jobs.</summary>
internal sealed class VaultPrune(VaultRepository vault, Action<string> report, Action<string> warn, TimeProvider time)
{
    /// <summary>Plans the merge and the prune, and changes nothing.</summary>
    /// <param name="gone">The snapshots that count as forgotten.</param>
    public async Task<PruneStatistics> PreviewAsync(PruneOptions options, Snapshot[] gone, CancellationToken token)
    {
        var statistics = await new Pruner(vault, time) { Warn = warn }.PreviewAsync(options, gone, token);
        return statistics with { WalSnapshotsMerged = await new LogMerge(vault, warn, time).PreviewAsync(gone, token) };
    }

    /// <summary>Describes a merge that has run.</summary>
    public static string DescribeMerge(int parts) =>
        $"Replaced {Plural.Of(parts, "WAL snapshot")} with merged snapshots that have the same WAL.";

    /// <summary>Merges older log snapshots, and prunes the vault. The caller holds no lock.</summary>
    public async Task<PruneStatistics> RunAsync(
        PruneOptions options,
        IProgress<PruneProgress> progress,
        CancellationToken token
    )
    {
        var merge = await new LogMerge(vault, warn, time).RunAsync(token);
        if (merge.Removed is > 0 and var parts)
            report(DescribeMerge(parts));
        return merge.AddTo(await new Pruner(vault, time, progress) { Warn = warn }.PruneAsync(options, token));
    }
}
