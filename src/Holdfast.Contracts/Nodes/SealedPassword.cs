using System.Security.Cryptography;
using System.Text.Json;

namespace Holdfast.Contracts.Nodes;

/// <summary>
/// A vault password in the cluster store. Its reference, <c>sealed:ID</c>, stands wherever a password file can, and
/// never changes its value. The agent passes the password along with the server logins, under that reference.
/// </summary>
public static class SealedPassword
{
    /// <summary>The variable through which the agent gives logins and passwords to its own commands.</summary>
    public const string Variable = "HOLDFAST_LOGINS";

    private const string Prefix = "sealed:";
    private const int IdLength = 16;

    public static string NewReference() => Prefix + RandomNumberGenerator.GetHexString(IdLength, lowercase: true);

    public static bool IsReference(string? text) =>
        text?.Length == Prefix.Length + IdLength
        && text.StartsWith(Prefix, StringComparison.Ordinal)
        && IdOf(text).All(char.IsAsciiHexDigitLower);

    public static string IdOf(string reference) => reference[Prefix.Length..];

    /// <summary>The references in a command line, alone or as <c>--option=value</c>.</summary>
    public static IEnumerable<string> AmongArguments(IEnumerable<string> arguments) =>
        arguments
            .Select(argument => argument.StartsWith('-') ? argument.Split('=', 2)[^1] : argument)
            .Where(IsReference);

    /// <summary>The <c>NAME=value</c> that gives sealed passwords to a command whose input the agent cannot write.</summary>
    public static string[] VariablesOf(IReadOnlyDictionary<string, VaultLogin> secrets)
    {
        var passwords = secrets.Where(secret => IsReference(secret.Key)).ToDictionary();
        return passwords.Count == 0
            ? []
            :
            [
                $"{Variable}={JsonSerializer.Serialize(passwords, ApiJson.Default.IReadOnlyDictionaryStringVaultLogin)}",
            ];
    }

    public static HoldfastException Missing(string reference) =>
        new(
            ErrorKind.Invalid,
            "vault.sealed-password-missing",
            $"The sealed vault password {reference} is not available.",
            "Enter the password from the recovery sheet with 'holdfast vault set NAME vaultPassword=-'. "
                + "On the command line, use --vault NAME."
        );

    /// <summary>Explains a <c>vault.wrong-password</c> error that a registered vault's sealed password caused.</summary>
    public static HoldfastException Rejected(string vault, HoldfastException cause) =>
        new(
            cause.Kind,
            cause.Code,
            $"The sealed password no longer opens vault {vault}. {cause.Message}",
            $"Seal the current password with 'holdfast vault set {vault} vaultPassword=-', and save the new recovery sheet.",
            cause
        );
}
