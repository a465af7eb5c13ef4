namespace Holdfast.Contracts.Nodes;

/// <summary>Stores a vault password under a new reference.</summary>
public sealed record SealPasswordRequest(string Reference, string Password)
{
    public override string ToString() => Reference;
}

/// <summary>Names a sealed password.</summary>
public sealed record SealedPasswordRequest(string Reference);

/// <summary>The roles and jobs that refer to a sealed password.</summary>
public sealed record SealedPasswordUsers(IReadOnlyList<string> Roles);

/// <summary>Asks for the secrets of a registered vault.</summary>
/// <param name="Vault">The vault's name, for the audit log.</param>
/// <param name="Purpose">Why they are needed, for the audit log.</param>
public sealed record VaultAccessRequest(string Vault, string Purpose, string Location, string PasswordFile);

/// <summary>Everything that opens a vault.</summary>
/// <param name="PasswordFile">An absolute path, or the reference of a sealed password.</param>
/// <param name="Password">The sealed password; null if the password is in a file.</param>
/// <param name="Login">The credentials of the vault's server.</param>
public sealed record VaultAccessInfo(string Location, string PasswordFile, string? Password, VaultLogin? Login)
{
    public override string ToString() => Location;
}
