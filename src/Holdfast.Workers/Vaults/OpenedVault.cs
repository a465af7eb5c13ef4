using Holdfast.Protection.Reporting;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Crypto;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Workers.Vaults;

/// <summary>A vault that a command or a helper has opened, with the back end that it is on.</summary>
internal sealed class OpenedVault(IVaultBackend backend, VaultRepository repository, Action<string> warn, TimeProvider time) : IAsyncDisposable
{
    private VaultLock? _held;

    public VaultRepository Repository { get; } = repository;

    /// <summary>Opens the vault without locking it or reading its index. A failure disposes the back end.</summary>
    public static async Task<OpenedVault> PromptAndOpenAsync(
        IVaultBackend backend,
        Func<Task<VaultPassword>> readPassword,
        VaultOptions options,
        Action<string> warn,
        CancellationToken cancellationToken)
    {
        try
        {
            using var password = await readPassword();
            var vault = await VaultRepository.OpenAsync(backend, password, options, cancellationToken);
            VaultCache.Use(backend, vault);
            return new(backend, vault, warn, options.Time);
        }
        catch
        {
            await backend.DisposeAsync();
            throw;
        }
    }

    /// <inheritdoc cref="PromptAndOpenAsync"/>
    public static Task<OpenedVault> OpenAsync(
        IVaultBackend backend,
        Func<VaultPassword> readPassword,
        VaultOptions options,
        Action<string> warn,
        CancellationToken cancellationToken) =>
        PromptAndOpenAsync(backend, () => Task.FromResult(readPassword()), options, warn, cancellationToken);

    /// <summary>Takes a shared lock until this is disposed, so that no prune removes what is being read; then as <see cref="LoadedAsync"/>.</summary>
    /// <exception cref="HoldfastException"><c>lock.held</c>, or what the back end says.</exception>
    public async Task<VaultRepository> LockedAsync(CancellationToken cancellationToken)
    {
        _held = await ReadLock.TakeAsync(Repository, warn, time, cancellationToken);
        return await LoadedAsync(cancellationToken);
    }

    /// <summary>As <see cref="LockedAsync"/>, with <see cref="ReadLock.TakeUnlessOverdueAsync"/>.</summary>
    public async Task<VaultRepository> ReadableAsync(CancellationToken cancellationToken)
    {
        _held = await ReadLock.TakeUnlessOverdueAsync(Repository, warn, time, cancellationToken);
        return await LoadedAsync(cancellationToken);
    }

    /// <summary>Lists the snapshots, and warns of each one that cannot be read.</summary>
    public Task<IReadOnlyList<Snapshot>> SnapshotsAsync(CancellationToken cancellationToken) => SnapshotFiles.ListAsync(Repository, VaultWarnings.LeftOut(warn), cancellationToken);

    /// <summary>Reads the index, and returns the vault, ready to read blobs. An index file that cannot be read is named and left out: what others list can still be read.</summary>
    public async Task<VaultRepository> LoadedAsync(CancellationToken cancellationToken)
    {
        await LoadIndexAsync(Repository, warn, cancellationToken);
        return Repository;
    }

    /// <inheritdoc cref="LoadedAsync"/>
    public static Task LoadIndexAsync(VaultRepository vault, Action<string> warn, CancellationToken cancellationToken) =>
        vault.LoadIndexAsync((_, error) => warn($"{error.Message.TrimEnd('.')}. Data listed only in this file is unavailable. Rebuild the index: holdfast vault repair index"), cancellationToken);

    public async ValueTask DisposeAsync()
    {
        if (_held is { } held) await held.DisposeAsync();
        await Repository.DisposeAsync();
        await backend.DisposeAsync();
    }
}
