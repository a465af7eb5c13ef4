using Holdfast.Vault.Pruning;
using Holdfast.Vault.Repository;

namespace Holdfast.Workers.Vaults;

/// <summary>The prune of commands and jobs.</summary>
internal sealed class VaultPrune(VaultRepository vault, Action<string> warn, TimeProvider time)
{
    /// <summary>Prunes the vault. The caller holds no lock.</summary>
    public Task<PruneStatistics> RunAsync(
        PruneOptions options,
        IProgress<PruneProgress> progress,
        CancellationToken token
    ) => new Pruner(vault, time, progress) { Warn = warn }.PruneAsync(options, token);
}
