namespace Holdfast.Contracts.Vaults;

/// <summary>What opens a vault when the cluster is gone.</summary>
/// <param name="Text">The sheet to save or print. It contains the password and the server credentials.</param>
/// <param name="Revision">The revision of the vault's registration that the sheet describes.</param>
public sealed record RecoverySheet(string Vault, string Text, string Revision)
{
    public override string ToString() => Vault;
}

/// <summary>Confirms that a recovery sheet is stored outside the cluster.</summary>
/// <param name="Revision">The sheet's revision. An outdated sheet is refused. Null confirms the one that was shown last.</param>
public sealed record SheetConfirmation(string? Revision = null);

/// <summary>The part of the management service's list of vaults that the agent reads.</summary>
public sealed record StoredVaults(IReadOnlyList<StoredVault> Vaults)
{
    public const string Document = "vaults";

    public static string Warning(string vault) =>
        $"The recovery sheet of vault {vault} has not been saved, so the cluster may hold the only copy of its password.";

    public static string Hint(string vault) =>
        $"Save it from the vault's page in the console, or run 'holdfast vault sheet {vault}', store the output outside "
        + $"the cluster and confirm with 'holdfast vault sheet {vault} --saved'.";
}

public sealed record StoredVault(string Name, string PasswordFile, bool SheetUnsaved = false);
