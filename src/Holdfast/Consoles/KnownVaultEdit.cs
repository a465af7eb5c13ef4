using Holdfast.Cli.CommandLine;
using Holdfast.Configuration;
using Holdfast.Contracts;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Vaults;

namespace Holdfast.Cli.Consoles;

/// <summary>Changes what is known of a vault as it is typed, <c>location=/srv/vault</c>: pure. What a value may be, the service says.</summary>
internal static class KnownVaultEdit
{
    /// <summary>What stands for a password that is given elsewhere.</summary>
    public const string Asked = "-";

    private static readonly string[] Names = ["location", "passwordFile", "node", "user", "password", "region"];

    /// <summary>What is to be known of a vault.</summary>
    /// <param name="present">What is known of it; null for nothing yet.</param>
    /// <param name="password">What <see cref="Asked"/> stands for.</param>
    /// <exception cref="UsageException">It is nothing that can be set, or something is missing.</exception>
    public static VaultPut Changed(VaultInfo? present, IReadOnlyList<string> assignments, string? password)
    {
        var given = assignments.Select(Read).ToList();
        string? Value(string name, string? otherwise) => given.Where(item => item.Name == name).Select(item => (string?[])[item.Value]).LastOrDefault() is [var value] ? value : otherwise;
        if (Value("location", present?.Location) is not { } location || Value("passwordFile", present?.PasswordFile) is not { } file)
            throw new UsageException("setting", "A vault needs both location and passwordFile.", "For example: holdfast vault set office location=/srv/vault passwordFile=/etc/vault.password");
        return new VaultPut(location, file, Value("node", present?.Node), LoginOf(given, password), present?.Revision ?? Revisions.None);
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
        if (name == "password" && value != Asked) throw new UsageException("setting", "A password on the command line is visible to every user of this machine.", $"Use password={Asked} to enter it at a prompt or on standard input.");
        return (name, value.Length == 0 || value == SettingsEdit.Nothing ? null : value);
    }
}
