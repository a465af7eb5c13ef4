using System.CommandLine;
using System.Text.Json;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Vaults;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Helpers.DisasterRecovery;
using Holdfast.Workers.DisasterRecovery;

namespace Holdfast.Cli.DisasterRecovery;

/// <summary><c>holdfast write-back PHASE</c>: the released form of <see cref="WriteBackHelpers"/>.</summary>
internal static class WriteBackCommand
{
    public static Verb Create()
    {
        var access = new VaultAccess();
        var phase = new Argument<string>("PHASE") { Description = "check, image, format or files." };
        var json = new Option<string>("--order")
        {
            Description = "The snapshot and the disk, as JSON.",
            HelpName = "JSON",
            Required = true,
        };
        var directory = new Option<string>("--directory")
        {
            Description = "The parent of the disk's mount point.",
            HelpName = "DIR",
            Required = true,
        };
        var progress = new Option<string>("--progress-file")
        {
            Description = "Receives the progress.",
            HelpName = "FILE",
            Required = true,
        };
        phase.AcceptOnlyFromAmong("check", "image", "format", "files");
        var verb = new Verb(
            "write-back",
            "Write a snapshot to a disk for the agent. Use 'recover volume' instead.",
            "holdfast write-back --help"
        )
        {
            phase,
            json,
            directory,
            progress,
        };
        verb.Hidden = true;
        return access
            .AddTo(verb)
            .Does(
                async (run, stop) =>
                {
                    var order = JsonSerializer.Deserialize(
                        run.Get(json),
                        Contracts.Nodes.ApiJson.Default.WriteBackOrder
                    )!;
                    await VolumeWriter.RunAsync(
                        Enum.Parse<WriteBackPhase>(run.Get(phase), ignoreCase: true),
                        new(order, run.Get(directory)),
                        () => access.OpenAsync(run, stop),
                        done => File.WriteAllText(run.Get(progress), WriteBackHelpers.Describe(order, done)),
                        run.Surroundings.Time,
                        stop
                    );
                }
            );
    }
}
