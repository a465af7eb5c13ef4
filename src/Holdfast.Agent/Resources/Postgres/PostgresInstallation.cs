using System.ComponentModel;
using System.Globalization;
using System.Text.RegularExpressions;
using Holdfast.Agent.Resources.Processes;
using Holdfast.Linux.Accounts;
using Holdfast.Linux.Processes;

namespace Holdfast.Agent.Resources.Postgres;

/// <summary>The PostgreSQL programs that a member on this node would use. They run as the database's account.</summary>
internal sealed partial record PostgresInstallation(string Bin, int Major, Account Account)
{
    private static readonly RunOptions Limit = new() { TimeLimit = TimeSpan.FromSeconds(5) };

    /// <summary>Finds the programs in <paramref name="bin"/>, or else the data's version, or else the newest.</summary>
    public static async Task<PostgresInstallation?> FindAsync(
        string? bin,
        int? dataMajor,
        Account account,
        CancellationToken cancellationToken
    )
    {
        var candidates = dataMajor is null ? PostgresDirectories.NewestFirst() : PostgresDirectories.Of($"{dataMajor}");
        if ((bin ?? PostgresDirectories.FirstInstalled(candidates)) is not { } directory)
            return null;

        var version = await RunAsync($"{directory}/postgres", ["--version"], account, cancellationToken);
        return MajorIn(version) is { } major ? new(directory, major, account) : null;
    }

    /// <summary>The major version of a data directory; null if the account finds none there.</summary>
    public static async Task<int?> DataMajorAsync(string data, Account account, CancellationToken cancellationToken) =>
        File.Exists($"{data}/PG_VERSION")
            ? MajorIn(await RunAsync("head", ["-c", "16", $"{data}/PG_VERSION"], account, cancellationToken))
            : null;

    /// <summary>Has the server parse settings without starting. Returns its complaint, or null.</summary>
    public async Task<string?> WhyRejectsAsync(
        IEnumerable<KeyValuePair<string, string>> parameters,
        CancellationToken cancellationToken
    )
    {
        string[] arguments =
        [
            .. (string[])["-C", "port", "-D", "/", "-c", "config_file=/dev/null"],
            .. parameters.SelectMany(parameter => (string[])["-c", $"{parameter.Key}={parameter.Value}"]),
        ];
        return await RunAsync($"{Bin}/postgres", arguments, Account, cancellationToken) is { ExitCode: not 0 } failed
            ? string.Join(
                ' ',
                Complaint().Matches(failed.Errors).Select(match => match.Groups[1].Value.TrimEnd('.') + ".")
            )
            : null;
    }

    /// <summary>The files that a preload parameter names but that do not exist. Only a start or a login would show that.</summary>
    /// <returns>None for any other parameter, and none if <c>pg_config</c> is not installed.</returns>
    public async Task<IReadOnlyList<string>> MissingLibrariesAsync(
        string name,
        string value,
        CancellationToken cancellationToken
    )
    {
        if (name is not ("shared_preload_libraries" or "session_preload_libraries" or "local_preload_libraries"))
            return [];
        if (
            await RunAsync($"{Bin}/pg_config", ["--pkglibdir"], Account, cancellationToken)
            is not { ExitCode: 0 } config
        )
            return [];

        var searched = name == "local_preload_libraries" ? "$libdir/plugins" : "$libdir";
        return
        [
            .. value
                .Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
                .Select(library => library.Trim('"'))
                .Select(library => library.Contains('/') ? library : $"{searched}/{library}")
                .Select(path => path.Replace("$libdir", config.Output.Trim()))
                .Where(path => Path.IsPathRooted(path) && !File.Exists(path) && !File.Exists($"{path}.so")),
        ];
    }

    /// <summary>Whether a cipher list selects no cipher, with which no server starts. False without openssl.</summary>
    public async Task<bool> RejectsCiphersAsync(string ciphers, CancellationToken cancellationToken) =>
        await RunAsync("openssl", ["ciphers", "--", ciphers], Account, cancellationToken) is { ExitCode: not 0 }
        && await RunAsync("openssl", ["ciphers", "--", "DEFAULT"], Account, cancellationToken) is { ExitCode: 0 };

    private static int? MajorIn(ProcessResult? result) =>
        result is { ExitCode: 0 } && Number().Match(result.Output) is { Success: true } number
            ? int.Parse(number.Value, CultureInfo.InvariantCulture)
            : null;

    private static async Task<ProcessResult?> RunAsync(
        string program,
        string[] arguments,
        Account account,
        CancellationToken cancellationToken
    )
    {
        var spec = new ProcessSpec(CommandCheck.FindProgram(program) ?? program, arguments)
        {
            User = Environment.IsPrivilegedProcess ? ProcessUser.Of(account) : null,
            WorkingDirectory = "/",
            InheritEnvironment = false,
        };
        try
        {
            return await ProcessRunner.RunAsync(spec, Limit, cancellationToken);
        }
        catch (Exception exception) when (exception is Win32Exception or TimeoutException)
        {
            return null;
        }
    }

    [GeneratedRegex("[0-9]{1,3}")]
    private static partial Regex Number();

    [GeneratedRegex("(?:FATAL|DETAIL|HINT): +(.+)")]
    private static partial Regex Complaint();
}
