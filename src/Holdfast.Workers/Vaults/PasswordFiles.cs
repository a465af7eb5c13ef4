using Holdfast.Contracts.Nodes;
using Holdfast.Vault.Crypto;

namespace Holdfast.Workers.Vaults;

/// <summary>Reads the value of a password file option or key.</summary>
internal static class PasswordFiles
{
    /// <param name="file">A path, or the reference of a sealed password.</param>
    /// <param name="secrets">What the agent gave to this process.</param>
    /// <exception cref="HoldfastException"><c>vault.password-file</c>, <c>vault.sealed-password-missing</c>.</exception>
    public static VaultPassword Read(string file, IReadOnlyDictionary<string, VaultLogin> secrets) =>
        !SealedPassword.IsReference(file) ? VaultPassword.FromFile(file)
        : secrets.TryGetValue(file, out var secret) ? new VaultPassword(secret.Password)
        : throw SealedPassword.Missing(file);
}
