using Holdfast.Contracts.Helpers;
using Holdfast.Contracts.Nodes;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Repository;

namespace Holdfast.Workers.Vaults;

/// <summary>Opens the vaults of a helper, with the defaults of the command line.</summary>
internal sealed class HelperVaults(HelperContext context)
{
    /// <summary>Gets whether metadata and keys may come from this machine's caches.</summary>
    public bool UsesCaches { get; init; } = true;

    public RetryOptions Retry { get; init; } = new();

    /// <summary>Gets how long to wait for a locked vault.</summary>
    public TimeSpan LockWait { get; init; }

    private string? Cache => UsesCaches ? VaultCache.DefaultFolder(Environment.GetEnvironmentVariable) : null;

    public IVaultBackend Connect(string location)
    {
        var url = VaultUrl.Parse(location);
        var options = new VaultConnectOptions
        {
            Time = context.Time,
            Environment = VaultLogin.EnvironmentOf(context.Logins, location, Environment.GetEnvironmentVariable),
            Retry = Retry,
            Waiting = new WaitNotice(context.Warn, context.Time).Tell,
        };
        return VaultCache.Before(VaultBackends.Open(url, options), url, Cache, context.Time);
    }

    /// <summary>Opens a vault without locking it or reading its index.</summary>
    public async Task<OpenedVault> OpenAsync(VaultTarget target, CancellationToken cancellationToken)
    {
        var options = new VaultOptions
        {
            Time = context.Time,
            IndexCache = VaultCache.IndexIn(UsesCaches ? VaultCache.FolderIn(context.Cache) ?? Cache : null),
            Locking = new() { RetryFor = LockWait },
            KeyCache = UsesCaches ? KeyCaching.Of(Environment.GetEnvironmentVariable(KeyCaching.Variable)) : null,
        };
        var password = () => PasswordFiles.Read(target.PasswordFile, context.Logins);
        var backend = Connect(target.Location);
        return await OpenedVault.OpenAsync(backend, password, options, context.Warn, cancellationToken);
    }
}
