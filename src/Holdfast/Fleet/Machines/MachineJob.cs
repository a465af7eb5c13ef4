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

    private static readonly string[] CommandKeys = ["command", "pre-command", "post-command"];

    public JobOutput Output { get; } = new();

    /// <summary>Returns the <c>--include</c> option that matches only this path.</summary>
    public static string Include(string path) => "--include=" + PatternCharacter().Replace(path, @"\$0");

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

        try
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
            var exit =
                job["kind"] == "database"
                    ? await BackUpDatabaseAsync(inJob)
                    : await HoldfastCommandLine.RunAsync(Arguments(), inJob);
            return exit == (int)ExitCode.Ok ? 0
                : exit == (int)ExitCode.Interrupted ? Interrupted
                : Output.Summary is null ? Failed
                : Incomplete;
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            return Interrupted;
        }
        catch (HoldfastException error)
        {
            ErrorReport.Write(error, Output, json: false);
            return Failed;
        }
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
        string[] backup = ["backup", .. Common(), .. Options("host", "tag", "pre-command", "post-command")];
        return job["kind"] switch
        {
            "files" => [.. backup, .. Options("exclude"), "--", .. job.All("path")],
            "machine" => [.. backup, .. Options("exclude"), "--machine"],
            "image" => [.. backup, $"--image={Required("path")}"],
            "command" =>
            [
                .. backup,
                $"--stdin-filename={Required("name")}",
                "--stdin-from-command",
                "--",
                "/bin/sh",
                "-c",
                "--",
                Required("command"),
            ],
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

    // 'database backup' has no hooks and no summary line of its own.
    private async Task<int> BackUpDatabaseAsync(Surroundings surroundings)
    {
        string[] arguments =
        [
            "database",
            "backup",
            .. Common(),
            .. Options("engine"),
            $"--data={Required("path")}",
            "--",
            Required("name"),
        ];
        var hooks = new HookCommands { Before = job["pre-command"], After = job["post-command"] };
        var exit = (int)ExitCode.Unexpected;
        await hooks.BeforeAsync(surroundings.Interrupted);
        try
        {
            exit = await HoldfastCommandLine.RunAsync(arguments, surroundings);
            if (exit != (int)ExitCode.Ok)
                return exit;

            var result = Output.ToString().Split('\n').Last(line => line.StartsWith('{'));
            var saved = JsonSerializer.Deserialize(result, DatabasesJson.Default.DatabaseBackupInfo)!;
            Output.WriteLine(
                $$"""{"message_type":"summary","total_bytes_processed":{{saved.Bytes}},"snapshot_id":"{{saved.Snapshot}}"}"""
            );
            return exit;
        }
        finally
        {
            await hooks.AfterAsync(exit == (int)ExitCode.Ok);
        }
    }

    private string[] Common() =>
        ["--json", "--retry-lock=30m", .. job.All("bandwidth-kib").Select(limit => $"--limit-upload={limit}")];

    private IEnumerable<string> Options(params string[] keys) =>
        keys.SelectMany(key => job.All(key).Select(value => $"--{key}={value}"));

    private string Required(string key) => job[key] ?? throw Invalid($"The job has no '{key}'.");

    private static HoldfastException Invalid(string message) => new(ErrorKind.Invalid, "fleet.job-invalid", message);

    [GeneratedRegex(@"[\\\[\]*?]")]
    private static partial Regex PatternCharacter();
}
