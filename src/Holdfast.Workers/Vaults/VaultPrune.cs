using Holdfast.Protection.Databases.Postgres;
using Holdfast.Vault.Pruning;
using Holdfast.Vault.Repository;

namespace Holdfast.Workers.Vaults;

/// <summary>The prune of commands and jobs.</summary>
internal sealed class VaultPrune(VaultRepository vault, Action<string> report, Action<string> warn, TimeProvider time)
{
    /// <summary>Merges older WAL snapshots, and prunes the vault. The caller holds no lock.</summary>
    public async Task<PruneStatistics> RunAsync(
        PruneOptions options,
        IProgress<PruneProgress> progress,
        CancellationToken token
    )
    {
        var merge = await new WalMerge(vault, warn, time).RunAsync(token);
        if (merge.Removed is > 0 and var parts)
            report($"Replaced {Plural.Of(parts, "WAL snapshot")} with merged snapshots that have the same WAL.");
        return merge.AddTo(await new Pruner(vault, time, progress) { Warn = warn }.PruneAsync(options, token));
    }
}
