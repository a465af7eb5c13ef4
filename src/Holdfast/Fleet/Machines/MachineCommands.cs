using System.CommandLine;
using System.Text.Json.Nodes;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Vaults;
using Holdfast.Protection.Databases;
using Holdfast.Protection.Volumes;
using Holdfast.Workers.FleetClient;
using Holdfast.Workers.Vaults;

namespace Holdfast.Cli.Fleet.Machines;

/// <summary><c>holdfast fleet run</c>, <c>restore</c>, <c>set-url</c> and <c>env</c>, on an enrolled machine.</summary>
internal static class MachineCommands
{
    public static Verb Run()
    {
        var continuous = new Option<bool>("--continuous") { Description = "Keep polling, as the service does." };
        return new Verb(
            "run",
            "Run the jobs that the fleet server has for this machine.",
            "holdfast fleet run",
            "holdfast fleet run --continuous"
        )
        {
            continuous,
        }.Does(
            async (run, cancellationToken) =>
            {
                var (directory, environment) = (MachineDirectory.Find(run.Variable), run.Surroundings.ForWorker());
                var runner = new MachineRunner(directory, environment, run.Report.Info, run.Report.Warn);
                if (run.Get(continuous))
                    await runner.RunContinuouslyAsync(
                        error => ErrorReport.Write(error, run.Surroundings.Error, run.Json),
                        cancellationToken
                    );
                var exits = await runner.RunDueJobsAsync(cancellationToken);
                if (exits.Count(exit => exit != 0) is > 0 and var failed)
                {
                    throw new HoldfastException(
                        ErrorKind.Conflict,
                        "fleet.job-failed",
                        $"{Plural.Of(failed, "job")} did not complete.",
                        "Read the log on a cluster node: holdfast fleet log NAME"
                    );
                }

                run.Report.Done(
                    new(exits.Count == 0 ? "The server sent no job." : $"{Plural.Of(exits.Count, "job")} completed.")
                );
            }
        );
    }

    public static Verb Restore()
    {
        var snapshot = new Argument<string>("SNAPSHOT") { Description = "A snapshot's ID, or latest." };
        var target = new Argument<string>("TARGET")
        {
            Description = "The directory to restore into. For an image, the file or device to overwrite.",
        };
        var paths = new Argument<string[]>("PATH")
        {
            Description = "The paths in the snapshot to restore. The default is all.",
            Arity = ArgumentArity.ZeroOrMore,
        };
        var guards = new RestoreGuards();
        return new Verb(
            "restore",
            "Restore files on this machine from its fleet backups.",
            "holdfast fleet restore latest /tmp/restored",
            "holdfast fleet restore 1a2b3c4d / /etc/nginx"
        )
        {
            snapshot,
            target,
            paths,
            guards.Overwrite,
            guards.OwnershipByName,
            guards.NumericOwners,
            guards.ReplaceSource,
            guards.Yes,
        }
            .Destructive()
            .Does(
                async (run, token) =>
                {
                    if (run.Get(paths).Append(run.Get(target)).Contains(""))
                        throw new UsageException("invalid", "TARGET and PATH cannot be empty.", "Nothing was changed.");
                    var (display, time) = (new RunDisplay(run), run.Surroundings.Time);
                    var (directory, worker) = (MachineDirectory.Find(run.Variable), run.Surroundings.ForWorker());
                    var (config, warn) = (directory.ReadConfig(), (Action<string>)display.Warn);
                    await using var opened = await directory.OpenVaultAsync(config, worker, warn, default, null, token);
                    var choice = await ServerLatest.ResolveAsync(directory, run.Get(snapshot), warn, token);
                    var vault = await opened.LockedAsync(token);
                    var options = new SnapshotRestoreOptions
                    {
                        Target = run.Get(target),
                        Includes = [.. run.Get(paths).Select(OtherVolumes.PatternOf)],
                        CommandPrefix = MachineDirectory.CommandPrefix,
                        Overwrite = OverwriteOption.Parse(run.Get(guards.Overwrite)),
                        OwnershipByName = guards.ReadOwnership(run),
                        ReplacesSource = run.Get(guards.ReplaceSource),
                        ConfirmOverwrite = (_, inPlace, find) => guards.ConfirmOverwriteAsync(run, inPlace, find),
                        DryRun = run.IsDryRun ? display.Item : null,
                    };
                    var any = SnapshotSelection.Any(time);
                    var restore = await SnapshotRestore.FindAsync(vault, choice, any, options, display, time, token);
                    return TreeRestoreCommand.Conclude(run, await restore.RunAsync(token));
                }
            );
    }

    public static Verb SetUrl()
    {
        var url = new Argument<string>("URL") { Description = "Where this machine reaches the fleet server." };
        return new Verb(
            "set-url",
            "Point this machine to a new URL of its fleet server. The URL is tested first.",
            "holdfast fleet set-url https://backup.example.com:7410"
        )
        {
            url,
        }.Does(
            async (run, cancellationToken) =>
            {
                var directory = MachineDirectory.Find(run.Variable);
                var config = await ServerUrlChange.ApplyAsync(directory, run.Get(url), cancellationToken);
                run.Report.Done(new($"Machine {config.Machine} uses {config.Url} from its next poll."));
            }
        );
    }

    public static Verb Env() =>
        new Verb(
            "env",
            "Print the shell variables with which other commands open this machine's fleet vault. They include its password.",
            "holdfast fleet env"
        ).Does(
            (run, _) =>
            {
                var directory = MachineDirectory.Find(run.Variable);
                var document = new JsonObject();
                foreach (var (name, value) in directory.VaultVariables(directory.ReadConfig()))
                {
                    document[name] = value;
                    run.Report.Line($"export {name}={ShellCommand.Format(value)}");
                }

                if (run.Json)
                    run.Report.JsonText(document.ToJsonString());
                return Task.CompletedTask;
            }
        );
}
