using Holdfast.Configuration;
using Holdfast.Contracts;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Vaults;

namespace Holdfast.Management.Settings;

/// <summary>Changes what is known of a vault as it is typed, <c>location=/srv/vault</c>: pure. What a value may be, the service says.</summary>
public static class KnownVaultEdit
{
    /// <summary>What stands for a password that is given elsewhere.</summary>
    public const string Asked = "-";

    private static readonly string[] Names = ["location", "passwordFile", "vaultPassword", "node", "user", "password", "region"];

    /// <summary>What is to be known of a vault.</summary>
    /// <param name="present">What is known of it; null for nothing yet.</param>
    /// <param name="password">What <see cref="Asked"/> stands for.</param>
    /// <param name="vaultPassword">The vault's own password, to be sealed.</param>
    /// <param name="create">Whether the vault is to be created, so that it needs no password yet.</param>
    /// <exception cref="UsageException">It is nothing that can be set, or something is missing.</exception>
    public static VaultPut Changed(VaultInfo? present, IReadOnlyList<string> assignments, string? password, string? vaultPassword = null, bool create = false)
    {
        var given = assignments.Select(Read).ToList();
        string? Value(string name, string? otherwise) => given.Where(item => item.Name == name).Select(item => (string?[])[item.Value]).LastOrDefault() is [var value] ? value : otherwise;
        var file = Value("passwordFile", present?.PasswordFile);
        if (Value("location", present?.Location) is not { } location || (file is null && vaultPassword is null && !create))
            throw create ? new UsageException("setting", "A vault needs a location.", "For example: holdfast vault create office location=/srv/vault")
                : new UsageException("setting", "A vault needs both location and passwordFile, or vaultPassword=- instead of the file.", "For example: holdfast vault set office location=/srv/vault vaultPassword=-");
        return new VaultPut(location, file, Value("node", present?.Node), LoginOf(given, password), present?.Revision ?? Revisions.None) { VaultPassword = vaultPassword, Create = create };
    }

    private static VaultLogin? LoginOf(List<(string Name, string? Value)> given, string? password)
    {
        if (!given.Exists(item => item.Name is "user" or "password" or "region")) return null;
        string? Value(string name) => given.LastOrDefault(item => item.Name == name).Value;
        if (given.Exists(item => item is ("user", null))) return new VaultLogin("", ""); // Forgets it.
        return Value("user") is { } user && password is not null ? new VaultLogin(user, password, Value("region"))
            : throw new UsageException("setting", "Server credentials need both user and password.", $"Use user=NAME password={Asked}, or user={SettingsEdit.Nothing} to remove them.");
    }

    private static (string Name, string? Value) Read(string assignment)
    {
        var (name, value) = assignment.Split('=', 2) is [{ Length: > 0 } left, var right] ? (left, right.Trim()) : throw new UsageException("setting", $"'{assignment}' is not an assignment.", "Use NAME=VALUE, such as location=/srv/vault.");
        if (!Names.Contains(name)) throw new UsageException("setting", NearestName.Sentence("setting", name, Names), "'holdfast vault set --help' lists the settings.");
        if (name is "password" or "vaultPassword" && value != Asked) throw new UsageException("setting", "A password on the command line is visible to every user of this machine.", $"Use {name}={Asked} to enter it at a prompt or on standard input.");
        return (name, value.Length == 0 || value == SettingsEdit.Nothing ? null : value);
    }
}
