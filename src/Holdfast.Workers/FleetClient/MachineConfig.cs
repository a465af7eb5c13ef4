namespace Holdfast.Workers.FleetClient;

/// <summary>A fleet machine's local configuration. The scripts for restic use the same format.</summary>
/// <param name="Vault">The vault's path on the server.</param>
/// <param name="Allowed">What the server may do here besides backups: commands, restores.</param>
internal sealed record MachineConfig(
    string Url,
    string Machine,
    string Vault,
    string Password,
    IReadOnlyList<string> Allowed
)
{
    public const string Commands = "commands";
    public const string Restores = "restores";

    private static readonly string[] RequiredKeys = ["url", "machine", "vault", "password"];

    /// <param name="path">Names the file in errors.</param>
    /// <exception cref="HoldfastException"><c>fleet.config-invalid</c>.</exception>
    public static MachineConfig Parse(string text, string path)
    {
        var rows = text.Split('\n')
            .Select(line =>
                line.Split([' ', '\t'], 2, StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
            )
            .ToList();
        var lines = new KeyValueLines(string.Join('\n', rows.Select(row => string.Join(' ', row))));
        if (lines["format"] != "1")
            throw Invalid("does not have the line 'format 1'", "If a newer version wrote it, upgrade Holdfast.");
        foreach (var (index, row) in rows.Index())
        {
            if (row is [] or [['#', ..], ..] or ["format", _] or ["allow", Commands or Restores])
                continue;
            if (row.Length != 2 || !RequiredKeys.Contains(row[0]) || lines.All(row[0]).Any(value => value != row[1]))
                throw Invalid($"has an invalid line {index + 1}", "You can add 'allow commands' and 'allow restores'.");
        }

        if (RequiredKeys.FirstOrDefault(key => lines[key] is null) is { } missing)
            throw Invalid($"has no line '{missing}'", "Run 'holdfast fleet leave' and enroll again with --replace.");
        if (!Uri.TryCreate(lines["url"], UriKind.Absolute, out var url) || url.Scheme != Uri.UriSchemeHttps)
            throw Invalid("has an invalid url", "Write it as https://HOST:PORT.");
        return new(
            lines["url"]!,
            lines["machine"]!,
            lines["vault"]!,
            lines["password"]!,
            [.. lines.All("allow").Distinct()]
        );

        HoldfastException Invalid(string problem, string hint) =>
            new(ErrorKind.Invalid, "fleet.config-invalid", $"{path} {problem}.", hint);
    }

    public string Format() =>
        $"format 1\nurl {Url}\nmachine {Machine}\nvault {Vault}\npassword {Password}\n"
        + string.Concat(Allowed.Select(what => $"allow {what}\n"));

    public override string ToString() => $"{Machine} at {Url}";
}
