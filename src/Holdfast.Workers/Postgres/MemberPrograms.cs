using System.ComponentModel;
using System.Globalization;
using System.Text;
using Holdfast.Contracts.Helpers.Postgres;
using Holdfast.Linux.Processes;
using Holdfast.Protection.Databases.Postgres;

namespace Holdfast.Workers.Postgres;

/// <summary>The programs of one PostgreSQL version.</summary>
internal sealed class MemberPrograms(string bin)
{
    private const int OldestVersion = 13;
    private const int MaxCauseLength = 500;

    // Nothing of the user's configuration may archive, wait for a standby, log a password or remove WAL meanwhile.
    private static readonly string[] SingleUserSettings =
    [
        "exit_on_error=on",
        "archive_mode=off",
        "synchronous_standby_names=",
        "wal_log_hints=on",
        "wal_keep_size=1TB",
        "max_replication_slots=1024",
        "password_encryption=scram-sha-256",
        "log_min_error_statement=panic",
    ];

    public string Bin => bin;

    public static int MajorOf(string data) => int.Parse(PostgresPrograms.MajorOf(data), CultureInfo.InvariantCulture);

    /// <summary>The settings that a server last ran with. It does not start with a logical slot and a lower WAL level.</summary>
    public static IEnumerable<string> SettingsOf(ControlData control) =>
        [
            .. control.Limits.Select(limit => $"{limit.Key}={limit.Value}"),
            .. control.HasLogicalWal ? ["wal_level=logical"] : (string[])[],
        ];

    /// <summary>The programs for an existing data directory.</summary>
    public static MemberPrograms Of(string data, string? declared) =>
        OfVersion(PostgresPrograms.MajorOf(data), declared);

    public static MemberPrograms OfVersion(string major, string? declared)
    {
        if (!int.TryParse(major, CultureInfo.InvariantCulture, out var number) || number < OldestVersion)
        {
            throw new HoldfastException(
                ErrorKind.Invalid,
                "database.version-unsupported",
                $"PostgreSQL {major} cannot be replicated.",
                $"Upgrade it to version {OldestVersion} or later."
            );
        }

        return new(PostgresPrograms.TryFind(major, declared) ?? throw Missing($"PostgreSQL {major}", declared));
    }

    public static MemberPrograms Newest(string? declared) =>
        new(
            PostgresDirectories.FirstInstalled(declared is null ? PostgresDirectories.NewestFirst() : [declared])
                ?? throw Missing($"PostgreSQL {OldestVersion} or later", declared)
        );

    /// <summary>Runs a program and returns its output.</summary>
    /// <exception cref="HoldfastException"><c>database.program-failed</c></exception>
    public static async Task<string> RunToolAsync(
        string program,
        IEnumerable<string> arguments,
        CancellationToken cancellationToken,
        RunOptions? options = null,
        string directory = "/"
    )
    {
        var result = await TryAsync(program, arguments, options ?? new(), directory, cancellationToken);
        if (result.ExitCode == 0)
            return result.Output;
        // The server logs its shutdown after the error.
        var lines = result.Errors.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        var cause = Array.Find(lines, line => line.Contains("FATAL:", StringComparison.Ordinal))
            ?? string.Join(" / ", lines.TakeLast(4));
        throw new HoldfastException(
            ErrorKind.Unavailable,
            "database.program-failed",
            $"{Path.GetFileName(program)} exited with {result.ExitCode}: {cause[Math.Max(0, cause.Length - MaxCauseLength)..]}"
        );
    }

    public Task<string> RunAsync(string program, IEnumerable<string> arguments, CancellationToken cancellationToken) =>
        RunToolAsync(Path.Combine(bin, program), arguments, cancellationToken);

    /// <summary>The last line of a program's output, however it exits; null if it prints none.</summary>
    public async Task<string?> LastLineAsync(
        string program,
        IEnumerable<string> arguments,
        CancellationToken cancellationToken
    )
    {
        string? last = null;
        await TryAsync(Path.Combine(bin, program), arguments, new() { ReadOutput = ReadAsync }, "/", cancellationToken);
        return last;

        async Task ReadAsync(Stream output, CancellationToken token)
        {
            using var reader = new StreamReader(output);
            while (await reader.ReadLineAsync(token) is { } line)
                last = line;
        }
    }

    public async Task<ControlData> ReadControlAsync(string data, CancellationToken cancellationToken) =>
        new(await RunAsync("pg_controldata", ["-D", data], cancellationToken));

    /// <summary>Runs statements, one a line, in single-user mode. That also completes crash recovery.</summary>
    /// <param name="like">The control data whose limits and WAL level apply; by default the directory's own.</param>
    public async Task RunSqlAsync(
        string data,
        string database,
        string sql,
        CancellationToken cancellationToken,
        ControlData? like = null
    )
    {
        // Neither can be set outside a session.
        var session = PostgresSessionSettings
            .ForSuperuser(MajorOf(data))
            .Where(setting => setting.Split('=')[0] is not ("role" or "client_encoding"));
        string[] settings =
        [
            .. session,
            .. SingleUserSettings,
            .. SettingsOf(like ?? await ReadControlAsync(data, cancellationToken)),
            $"data_directory={data}",
        ];
        await RunToolAsync(
            Path.Combine(bin, "postgres"),
            ["--single", "-D", data, .. settings.SelectMany(setting => new[] { "-c", setting }), database],
            cancellationToken,
            new() { Input = Encoding.UTF8.GetBytes(sql + "\n") }
        );
    }

    /// <summary>Runs a program, however it exits.</summary>
    /// <param name="sessionOptions">The value of <c>PGOPTIONS</c>.</param>
    public static async Task<ProcessResult> TryAsync(
        string program,
        IEnumerable<string> arguments,
        RunOptions options,
        string directory,
        CancellationToken cancellationToken,
        string? sessionOptions = null
    )
    {
        var spec = new ProcessSpec(program, arguments)
        {
            WorkingDirectory = directory,
            Environment = new Dictionary<string, string?>
            {
                ["LC_ALL"] = "C",
                ["PGOPTIONS"] = sessionOptions,
                [MemberRequest.Variable] = null,
            },
        };
        try
        {
            return await ProcessRunner.RunAsync(spec, options, cancellationToken);
        }
        catch (Win32Exception)
        {
            throw Missing($"'{program}'", null);
        }
    }

    private static HoldfastException Missing(string what, string? declared) =>
        new(
            ErrorKind.Unavailable,
            "database.programs-missing",
            declared is null ? $"{what} is not installed." : $"{what} is not installed in '{declared}'.",
            "Install the package postgresql (server and client) on every member, or set 'bin'."
        );
}
