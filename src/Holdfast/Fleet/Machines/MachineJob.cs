using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Databases;
using Holdfast.Protection.Hooks;

namespace Holdfast.Cli.Fleet.Machines;

/// <summary>Runs one job from the fleet server through Holdfast's own backup and restore commands.</summary>
/// <remarks>Every value from the server follows "=" or "--", so that it cannot become an option.</remarks>
internal sealed partial class MachineJob(KeyValueLines job, MachineDirectory directory, MachineConfig config)
{
    // The exit codes of the machine protocol.
    private const int Failed = 1;
    private const int Incomplete = 3;
    private const int NotAllowed = 77;
    private const int Interrupted = 130;

    private const int DefaultHookSeconds = 600;
    private const int LongestHookSeconds = 24 * 3600;

    private static readonly string[] CommandKeys = ["command", "pre-command", "post-command"];

    public JobOutput Output { get; } = new();

    /// <summary>Returns the <c>--include</c> option that matches only this path.</summary>
    public static string Include(string path) => $"--include={Literal(path)}";

    /// <summary>Returns restic's exit code for the outcome.</summary>
    public async Task<int> RunAsync(Surroundings surroundings, CancellationToken cancellationToken)
    {
        if (Needs().Except(config.Allowed).FirstOrDefault() is { } refused)
        {
            Output.WriteLine(
                $"This machine does not allow {refused}. "
                    + $"To allow them, add the line 'allow {refused}' to {directory[MachineDirectory.Config]}."
            );
            return NotAllowed;
        }

        var hooks = Hooks();
        var exit = Failed;
        try
        {
            await hooks.BeforeAsync(cancellationToken);
            exit = await RunCommandAsync(surroundings, cancellationToken);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            exit = Interrupted;
        }
        catch (Exception error)
        {
            ErrorReport.Write(error, Output, json: false);
            // A pre-command that failed could clean up. One that was killed could not, so the post-command follows it.
            if (error is HoldfastException { Code: "hook.failed" })
                return Failed;
        }

        try
        {
            await hooks.AfterAsync(succeeded: exit == 0);
            return exit;
        }
        catch (HoldfastException error)
        {
            ErrorReport.Write(error, Output, json: false);
            return exit == 0 ? Failed : exit;
        }
    }

    private async Task<int> RunCommandAsync(Surroundings surroundings, CancellationToken cancellationToken)
    {
        var inJob = directory.WithVault(surroundings, config) with
        {
            In = TextReader.Null,
            Out = Output,
            Error = Output,
            OutIsTerminal = false,
            CanAsk = false,
            CanAskSecret = false,
            Interrupted = cancellationToken,
        };
        var exit = (ExitCode)await HoldfastCommandLine.RunAsync(Arguments(), inJob);
        if (exit == ExitCode.Ok && job["kind"] == "database")
            SummarizeDatabase();
        return exit switch
        {
            ExitCode.Ok => 0,
            ExitCode.Interrupted => Interrupted,
            _ => Output.Summary is null ? Failed : Incomplete,
        };
    }

    private HookCommands Hooks()
    {
        if (!int.TryParse(job["command-timeout-seconds"], CultureInfo.InvariantCulture, out var seconds))
            seconds = DefaultHookSeconds;
        return new()
        {
            Before = job["pre-command"],
            After = job["post-command"],
            Limit = TimeSpan.FromSeconds(Math.Clamp(seconds, 1, LongestHookSeconds)),
        };
    }

    private IEnumerable<string> Needs()
    {
        if (job["kind"] == "restore")
            yield return MachineConfig.Restores;
        if (CommandKeys.Any(key => job[key] is not null))
            yield return MachineConfig.Commands;
    }

    private string[] Arguments()
    {
        string[] backup = ["backup", .. Common(), .. Options("host", "tag")];
        var allowEmpty = $"--allow-empty={job["allow-empty"] == "yes"}";
        // A restore must not bring back a revoked credential.
        string[] files = [.. backup, allowEmpty, .. Options("exclude"), $"--exclude={Literal(directory.Location)}"];
        return job["kind"] switch
        {
            "files" => [.. files, "--", .. job.All("path")],
            "machine" => [.. files, "--machine"],
            "database" =>
            [
                "database",
                "backup",
                .. Common(),
                .. Options("engine"),
                $"--data={Required("path")}",
                "--",
                Required("name"),
            ],
            "image" => [.. backup, $"--image={Required("path")}"],
            "command" =>
            [
                .. backup,
                allowEmpty,
                $"--stdin-filename={Required("name")}",
                "--stdin-from-command",
                "--",
                // Without pipefail, a failed "dump | gzip" would be a completed backup.
                "/bin/bash",
                "-o",
                "pipefail",
                "-c",
                "--",
                Required("command"),
            ],
            "restore" when !Path.IsPathRooted(job["target"]) => throw Invalid("The target must be an absolute path."),
            "restore" =>
            [
                "restore",
                .. Common(),
                $"--target={Required("target")}",
                .. job.All("path").Select(Include),
                "--",
                Required("snapshot"),
            ],
            var kind => throw Invalid($"This version of Holdfast cannot run a job of kind '{kind}'."),
        };
    }

    // 'database backup' has no summary line of its own.
    private void SummarizeDatabase()
    {
        var result = Output.ToString().Split('\n').Last(line => line.StartsWith('{'));
        var saved = JsonSerializer.Deserialize(result, DatabasesJson.Default.DatabaseBackupInfo)!;
        Output.WriteLine(
            $$"""{"message_type":"summary","total_bytes_processed":{{saved.Bytes}},"snapshot_id":"{{saved.Snapshot}}"}"""
        );
    }

    private string[] Common() =>
        ["--json", "--retry-lock=30m", .. job.All("bandwidth-kib").Select(limit => $"--limit-upload={limit}")];

    private IEnumerable<string> Options(params string[] keys) =>
        keys.SelectMany(key => job.All(key).Select(value => $"--{key}={value}"));

    private string Required(string key) => job[key] ?? throw Invalid($"The job has no '{key}'.");

    private static string Literal(string path) => PatternCharacter().Replace(path, @"\$0");

    private static HoldfastException Invalid(string message) => new(ErrorKind.Invalid, "fleet.job-invalid", message);

    [GeneratedRegex(@"[\\\[\]*?]")]
    private static partial Regex PatternCharacter();
}
