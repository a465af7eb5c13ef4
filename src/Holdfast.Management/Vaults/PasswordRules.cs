using System.Security.Cryptography;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Vaults;

namespace Holdfast.Management.Vaults;

/// <summary>Decides what may happen to a vault's password, without I/O.</summary>
internal static class PasswordRules
{
    private const int MaxLength = 1024;

    // Without characters that are mistaken for each other on paper.
    private const string Alphabet = "abcdefghjkmnpqrstuvwxyz23456789";

    /// <summary>A password of 148 bits.</summary>
    public static string Generate() =>
        string.Join('-', Enumerable.Range(0, 6).Select(_ => RandomNumberGenerator.GetString(Alphabet, 5)));

    /// <summary>Why a password cannot be sealed; null if it can. It must survive a printed sheet and a password file.</summary>
    public static string? ProblemOf(string password) =>
        password.Length is 0 or > MaxLength ? $"must have 1 to {MaxLength} characters."
        : password != password.Trim() || password.Any(char.IsControl)
            ? "must not contain control characters, or begin or end with a space."
        : null;

    /// <summary>The field and the problem of a request's password settings; null if they are valid.</summary>
    public static (string Field, string Message)? Validate(VaultPut put, VaultRecord? present) =>
        put switch
        {
            { Create: true } when present is not null => ("create", $"vault {present.Name} is already registered."),
            { VaultPassword: not null, PasswordFile: { } file } when file != present?.PasswordFile => (
                "vaultPassword",
                "cannot be combined with passwordFile."
            ),
            { VaultPassword: { } password } => ProblemOf(password) is { } problem ? ("vaultPassword", problem) : null,
            { PasswordFile: { } file } when !file.StartsWith('/') && file != present?.PasswordFile => (
                "passwordFile",
                "must be an absolute path."
            ),
            { PasswordFile: null, Create: false } when present is null => (
                "passwordFile",
                "is missing; set it or vaultPassword, or create a new vault."
            ),
            _ => null,
        };

    /// <summary>Whether a registration needs a new recovery sheet after a change.</summary>
    public static bool IsSheetUnsaved(VaultRecord? before, string location, string passwordFile, bool loginChanged) =>
        SealedPassword.IsReference(passwordFile)
        && (
            before is null
            || before.SheetUnsaved
            || loginChanged
            || (before.Location, before.PasswordFile) != (location, passwordFile)
        );

    /// <summary>Refuses an action after which nobody might know the vault's password.</summary>
    /// <exception cref="HoldfastException">Code <c>vault.sheet-unsaved</c>.</exception>
    public static void RequireSavedSheet(VaultRecord? vault, string action)
    {
        if (vault is not { SheetUnsaved: true })
            return;
        throw new HoldfastException(
            ErrorKind.Conflict,
            "vault.sheet-unsaved",
            $"Cannot {action} vault {vault.Name}: its recovery sheet has not been saved.",
            StoredVaults.Hint(vault.Name)
        );
    }
}
