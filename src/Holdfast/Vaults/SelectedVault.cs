using Holdfast.Contracts.Nodes;

namespace Holdfast.Cli.Vaults;

/// <summary>The vault that a command line or the environment selects.</summary>
/// <param name="Location">A directory or URL. It may contain a server's password.</param>
/// <param name="Origin">The option or variable that named it.</param>
internal sealed record SelectedVault(string Location, string Origin)
{
    /// <summary>Gets the source of its password; null to prompt for it.</summary>
    public PasswordSource? Password { get; init; }

    /// <summary>Gets the saved credentials of a registered vault.</summary>
    public VaultLogin? Login { get; init; }

    /// <summary>Gets the registered name, if the vault was selected by it.</summary>
    public string? Name { get; init; }

    /// <summary>Gets the registered name, if the vault was selected by it and the cluster holds its password.</summary>
    public string? SealedAs { get; init; }

    public override string ToString() => Origin;
}
