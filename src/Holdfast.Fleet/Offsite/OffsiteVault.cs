using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Nodes;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Crypto;
using Holdfast.Vault.Repository;

namespace Holdfast.Fleet.Offsite;

/// <summary>
/// <c>LOCATION/fleet/NAME</c>, a vault with the keys of the registered one at LOCATION. In that one itself, a
/// forged snapshot could pass for another machine's or for a database of the cluster.
/// </summary>
/// <remarks>It is opened once, and owns the repository that it returns.</remarks>
internal sealed class OffsiteVault(string location, string name, VaultConnectOptions connect, VaultPassword password)
    : IAsyncDisposable
{
    private readonly IVaultBackend _backend = VaultBackends.Open(UrlOf(location, name), connect);
    private VaultRepository? _opened;
    private bool _ownsPassword;

    /// <summary>Connects with the credentials that the agent has supplied.</summary>
    public static OffsiteVault Of(
        FleetServices fleet,
        JobVault vault,
        string name,
        RetryOptions? retry = null,
        long? bytesPerSecond = null
    )
    {
        fleet.Recovery.RequireNoRehearsal();
        var logins = fleet.Jobs.Logins;
        var connect = new VaultConnectOptions
        {
            Environment = VaultLogin.EnvironmentOf(logins, vault.Location, Environment.GetEnvironmentVariable),
            Retry = retry ?? new(),
            UploadBytesPerSecond = bytesPerSecond,
        };
        var password =
            !SealedPassword.IsReference(vault.PasswordFile) ? VaultPassword.FromFile(vault.PasswordFile)
            : logins.TryGetValue(vault.PasswordFile, out var login) ? new VaultPassword(login.Password)
            : throw SealedPassword.Missing(vault.PasswordFile);
        return new(vault.Location, name, connect, password) { _ownsPassword = true };
    }

    /// <summary>Opens it, after it has followed any rotation of the registered vault's password.</summary>
    /// <param name="create">How to create it if it is missing; null to fail then.</param>
    public async Task<VaultRepository> OpenAsync(VaultInitOptions? create, CancellationToken stop)
    {
        // Opening the registered vault also proves that its disk is mounted.
        await using var backend = VaultBackends.Open(VaultUrl.Parse(location), connect);
        await using var registered = await VaultRepository.OpenAsync(backend, password, stop);
        if (create is not null && !await ExistsAsync(stop))
            await registered.CreateWithSameKeyAsync(_backend, create, stop);
        try
        {
            await registered.MirrorKeysAsync(_backend, stop);
        }
        catch (HoldfastException error) when (error.Code == "vault.read-only")
        {
            // An append-only server keeps its old keys.
        }

        return _opened = await VaultRepository.OpenAsync(_backend, password, stop);
    }

    /// <summary>Opens it and loads its index, without writing anything. Null if it does not exist.</summary>
    public async Task<VaultRepository?> TryReadAsync(CancellationToken stop)
    {
        if (!await ExistsAsync(stop))
            return null;
        _opened = await VaultRepository.OpenAsync(_backend, password, stop);
        await _opened.LoadIndexAsync((_, _) => { }, stop);
        return _opened;
    }

    public async ValueTask DisposeAsync()
    {
        if (_opened is not null)
            await _opened.DisposeAsync();
        if (_ownsPassword)
            password.Dispose();
        await _backend.DisposeAsync();
    }

    private static VaultUrl UrlOf(string location, string name) =>
        VaultUrl.Parse($"{(location.EndsWith(':') ? location : location.TrimEnd('/') + "/")}fleet/{name}");

    private async Task<bool> ExistsAsync(CancellationToken stop) =>
        (UrlOf(location, name) is not VaultUrl.Directory local || Directory.Exists(local.Path))
        && await _backend.LengthAsync(VaultFile.Config, stop) is not null;
}
