using System.CommandLine;
using System.Globalization;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Resources;
using Holdfast.Vault.Backends;
using Holdfast.Workers.Vaults;

namespace Holdfast.Cli.Vaults;

/// <summary>restic's <c>-o key=value</c>, for the ssh or rclone that connects to a vault.</summary>
internal sealed class ExtendedOptions
{
    private const int MaxConnections = 64;
    private const string Keys =
        "sftp.command, sftp.args, sftp.connections, rclone.program, rclone.args, rclone.connections or rclone.timeout";

    public ExtendedOptions() => Option.Aliases.Add("-o");

    public Option<string[]> Option { get; } = Arguments.Repeated("--option", $"Set {Keys}.", "KEY=VALUE");

    public ProgramOptions Read(Invocation run)
    {
        var options = new ProgramOptions
        {
            IsInteractive = run.Surroundings.CanAskSecret,
            OnLoginMessage = run.Surroundings.Error.WriteLine,
        };
        foreach (var setting in run.Get(Option) ?? [])
        {
            if (Utf8Values.RequireUtf8(setting, Option.Name).Split('=', 2) is not [var key, var value])
                throw Invalid($"-o {setting} has no value.");
            options = key.Trim().ToLowerInvariant() switch
            {
                "sftp.command" => options with { SftpCommand = CommandWords.Split(value) },
                "sftp.args" => options with { SftpArguments = Words(value) },
                "sftp.connections" => options with { SftpConnections = Connections(key, value) },
                "rclone.program" => options with { RcloneProgram = CommandWords.Split(value) },
                "rclone.args" => options with { RcloneArguments = Words(value) },
                "rclone.connections" => options with { RcloneConnections = Connections(key, value) },
                "rclone.timeout" => options with { RcloneTimeout = Duration(key, value) },
                "local.connections" or "rest.connections" or "s3.connections" => Ignored(key),
                "s3.region" => throw new UsageException(
                    "option",
                    $"-o {key} is not supported.",
                    "Set AWS_DEFAULT_REGION."
                ),
                _ => throw Invalid($"-o {key} is not supported."),
            };
        }

        if (options is { SftpCommand: not null, SftpArguments.Count: > 0 })
            throw new UsageException("option", "-o sftp.command and -o sftp.args exclude each other.", "Remove one.");
        return options;

        ProgramOptions Ignored(string key)
        {
            run.Report.Warn($"-o {key} has no effect.");
            return options;
        }
    }

    private static IReadOnlyList<string> Words(string value) =>
        string.IsNullOrWhiteSpace(value) ? [] : CommandWords.Split(value);

    private static int Connections(string key, string value) =>
        int.TryParse(value, CultureInfo.InvariantCulture, out var count) && count is >= 1 and <= MaxConnections
            ? count
            : throw new UsageException("option", $"-o {key} must be a number from 1 to {MaxConnections}.");

    private static TimeSpan Duration(string key, string value) =>
        Durations.TryParse(value, out var duration) && duration > TimeSpan.Zero && duration <= TimeSpan.FromDays(1)
            ? duration
            : throw new UsageException("option", $"-o {key} must be a duration of at most a day, such as 90s or 5m.");

    private static UsageException Invalid(string message) => new("option", message, $"Use -o KEY=VALUE with {Keys}.");
}
