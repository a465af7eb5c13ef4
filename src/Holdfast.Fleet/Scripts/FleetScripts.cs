using System.Globalization;
using System.Text.RegularExpressions;
using Holdfast.Contracts.Fleet;

namespace Holdfast.Fleet.Scripts;

/// <summary>The scripts and commands that an administrator runs on a fleet machine.</summary>
public static partial class FleetScripts
{
    private const string ShellScript = "holdfast-fleet.sh";
    private const string PowerShellScript = "holdfast-fleet.ps1";

    /// <summary>Returns the file name of a client's script; null if it has none.</summary>
    public static string? ScriptName(string client) =>
        client switch
        {
            "shell" => ShellScript,
            "powershell" => PowerShellScript,
            _ => null,
        };

    /// <summary>Returns what enrolls a machine.</summary>
    /// <param name="client">holdfast, powershell or shell.</param>
    /// <param name="restic">For a script: the absolute path or URL of restic on the machine.</param>
    /// <exception cref="HoldfastException"><c>fleet.*-invalid</c>.</exception>
    public static (string Command, string? ScriptName, string? Script) Enrollment(
        string client,
        string token,
        string caPem,
        string? restic,
        string? resticSha256
    )
    {
        FleetEnrollmentToken.Parse(token);
        if (client is not ("holdfast" or "powershell" or "shell"))
            throw Invalid("client", "The client must be holdfast, powershell or shell.");
        if (client == "holdfast")
        {
            return restic is null && resticSha256 is null
                ? ($"sudo holdfast fleet enroll {ShellWord(token)}", null, null)
                : throw Invalid("restic", "Holdfast does not use restic.", "Choose the client powershell or shell.");
        }

        if (restic is null || !ResticSource().IsMatch(restic))
            throw Invalid("restic", "A script needs the absolute path or the URL of restic 0.17 or later.");
        if (resticSha256 is not { Length: 64 } || !resticSha256.All(char.IsAsciiHexDigit))
        {
            throw Invalid(
                "restic-sha256",
                "A script needs the SHA-256 hash of the restic file, as 64 hexadecimal digits.",
                "Each restic release lists the hashes in SHA256SUMS."
            );
        }

        var values = new Dictionary<string, string>
        {
            ["TOKEN"] = token,
            ["AUTHORITY"] = caPem.TrimEnd(),
            ["RESTIC"] = restic,
            ["RESTIC_SHA256"] = resticSha256.ToLowerInvariant(),
        };
        return client == "shell"
            ? ($"sudo sh {ShellScript} install", ShellScript, Fill(ShellScript, values, ShellWord))
            : (
                $@"powershell -ExecutionPolicy Bypass -File .\{PowerShellScript} install",
                PowerShellScript,
                Fill(PowerShellScript, values, PowerShellLiteral)
            );
    }

    /// <summary>Returns the commands that restore files on a machine, or on its replacement.</summary>
    /// <param name="client">What the machine reported: holdfast or restic.</param>
    /// <exception cref="HoldfastException"><c>fleet.restore-invalid</c>.</exception>
    public static FleetRestoreCommands Restore(
        string machine,
        string client,
        string os,
        FleetRestoreRequest request,
        string? database = null
    )
    {
        var paths = request.Paths ?? [];
        if (request.Snapshot is not { Length: >= 8 and <= 64 } || !request.Snapshot.All(char.IsAsciiHexDigitLower))
            throw Invalid("restore", "The snapshot must be an ID of 8 to 64 hexadecimal digits.");
        var isWindows = client != "holdfast" && os == "windows";
        if (request.Target is null || !(isWindows ? WindowsPath() : UnixPath()).IsMatch(request.Target))
            throw Invalid(
                "restore",
                $"The target must be an absolute path, such as {(isWindows ? @"C:\" : "/")}restored."
            );
        if (paths.Any(path => path is null || !UnixPath().IsMatch(path)))
            throw Invalid("restore", "Each path must begin with / and have no control characters.");

        string?[] flags =
        [
            request.OwnershipByName is { } byName ? (byName ? "--ownership-by-name" : "--numeric-owners") : null,
            request.ReplaceSource ? "--replace-source" : null,
        ];
        string[] operands = [.. flags.OfType<string>(), request.Snapshot, request.Target, .. paths];
        var (script, command) =
            client == "holdfast" ? (null, Shell(["sudo", "holdfast", "fleet", "restore", .. operands]))
            : isWindows
                ? (
                    "powershell",
                    "Set-ExecutionPolicy Bypass -Scope Process -Force; "
                        + $"& \"$env:ProgramW6432\\Holdfast Fleet\\{PowerShellScript}\" restore "
                        + string.Join(' ', operands.Select(PowerShellString))
                )
            : ("shell", Shell(["sudo", "sh", $"/opt/holdfast-fleet/{ShellScript}", "restore", .. operands]));
        if (database is not null)
        {
            command =
                """sudo sh -c 'eval "$(holdfast fleet env)" && holdfast database restore "$@"' sh """
                + Shell([
                    database,
                    "--base",
                    request.Snapshot,
                    "--until-snapshot",
                    request.Snapshot,
                    "--target",
                    request.Target,
                ]);
        }

        var options = script is null ? "" : $" --client {script} --restic PATH_OR_URL --restic-sha256 HASH";
        return new(
            command,
            [
                $"On a cluster node: holdfast fleet add {ShellWord(machine)} --replace{options}",
                "On the replacement, run the enrollment command that this prints.",
                $"On the replacement: {command}",
            ]
        );
    }

    private static string Fill(string name, Dictionary<string, string> values, Func<string, string> quote)
    {
        using var reader = new StreamReader(typeof(FleetScripts).Assembly.GetManifestResourceStream(name)!);
        return Placeholder().Replace(reader.ReadToEnd(), match => quote(values[match.Groups[1].Value]));
    }

    private static string Shell(string[] words) => string.Join(' ', words.Select(ShellWord));

    private static string ShellWord(string word) =>
        word.Length > 0 && word.All(c => char.IsAsciiLetterOrDigit(c) || "/._-,:".Contains(c))
            ? word
            : $"'{word.Replace("'", @"'\''", StringComparison.Ordinal)}'";

    // PowerShell also ends a string at a typographic single quote.
    private static string PowerShellString(string text) => $"'{SingleQuote().Replace(text, "$0$0")}'";

    // Windows PowerShell reads a script in the system's code page, so the script must be ASCII.
    private static string PowerShellLiteral(string text) =>
        text.All(char.IsAscii)
            ? PowerShellString(text)
            : $"-join [char[]] ({string.Join(',', text.Select(c => ((int)c).ToString(CultureInfo.InvariantCulture)))})";

    private static HoldfastException Invalid(string what, string message, string? hint = null) =>
        new(ErrorKind.Invalid, $"fleet.{what}-invalid", message, hint);

    [GeneratedRegex("'@([A-Z0-9_]+)@'")]
    private static partial Regex Placeholder();

    [GeneratedRegex(@"['\u2018-\u201B]")]
    private static partial Regex SingleQuote();

    [GeneratedRegex(@"^(https?://|/|[A-Za-z]:[\\/]|\\\\)\P{Cc}+\z")]
    private static partial Regex ResticSource();

    [GeneratedRegex(@"^/\P{Cc}*\z")]
    private static partial Regex UnixPath();

    [GeneratedRegex(@"^([A-Za-z]:[\\/]|\\\\)\P{Cc}*\z")]
    private static partial Regex WindowsPath();
}
