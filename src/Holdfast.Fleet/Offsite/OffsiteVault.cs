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
internal sealed class OffsiteVault : IAsyncDisposable
{
    private readonly string _registered;
    private readonly VaultUrl _url;
    private readonly VaultConnectOptions _connect;
    private readonly VaultPassword _password;
    private readonly IVaultBackend _backend;

    public OffsiteVault(JobVault vault, string machine, IReadOnlyDictionary<string, VaultLogin> logins)
    {
        var parent = vault.Location.EndsWith(':') ? vault.Location : vault.Location.TrimEnd('/') + "/";
        (_registered, _url) = (vault.Location, VaultUrl.Parse($"{parent}fleet/{machine}"));
        _connect = new()
        {
            Environment = VaultLogin.EnvironmentOf(logins, vault.Location, Environment.GetEnvironmentVariable),
        };
        _password =
            !SealedPassword.IsReference(vault.PasswordFile) ? VaultPassword.FromFile(vault.PasswordFile)
            : logins.TryGetValue(vault.PasswordFile, out var login) ? new VaultPassword(login.Password)
            : throw SealedPassword.Missing(vault.PasswordFile);
        _backend = VaultBackends.Open(_url, _connect);
    }

    /// <summary>Opens it, after it has followed any rotation of the registered vault's password.</summary>
    /// <param name="source">The vault to copy from, if a missing one is to be created.</param>
    public async Task<VaultRepository> OpenAsync(VaultConfig? source, CancellationToken stop)
    {
        // Opening the registered vault also proves that its disk is mounted.
        await using var backend = VaultBackends.Open(VaultUrl.Parse(_registered), _connect);
        await using var registered = await VaultRepository.OpenAsync(backend, _password, stop);
        if (source is not null && !await ExistsAsync(stop))
            await registered.CreateWithSameKeyAsync(
                _backend,
                new() { ChunkerPolynomial = source.ChunkerPolynomial },
                stop
            );
        try
        {
            await registered.MirrorKeysAsync(_backend, stop);
        }
        catch (HoldfastException error) when (error.Code == "vault.read-only")
        {
            // An append-only server keeps its old keys.
        }

        return await VaultRepository.OpenAsync(_backend, _password, stop);
    }

    public ValueTask DisposeAsync()
    {
        _password.Dispose();
        return _backend.DisposeAsync();
    }

    private async Task<bool> ExistsAsync(CancellationToken stop) =>
        (_url is not VaultUrl.Directory local || Directory.Exists(local.Path))
        && await _backend.LengthAsync(VaultFile.Config, stop) is not null;
}
