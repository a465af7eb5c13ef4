using System.CommandLine;
using System.Text.Json.Nodes;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Vaults;
using Holdfast.Protection.Databases;

namespace Holdfast.Cli.Fleet.Machines;

/// <summary><c>holdfast fleet run</c>, <c>restore</c> and <c>env</c>, which run on an enrolled machine.</summary>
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
                var runner = new MachineRunner(MachineDirectory.Of(run), run);
                if (run.Get(continuous))
                    await runner.RunContinuouslyAsync(cancellationToken);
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
                    new(exits.Count == 0 ? "No job is due." : $"{Plural.Of(exits.Count, "job")} completed.")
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
        var (overwrite, yes) = (new OverwriteOption(), Confirmation.Option());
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
            overwrite,
            yes,
        }
            .Destructive()
            .Does(
                (run, cancellationToken) =>
                {
                    if (run.Get(paths).Append(run.Get(target)).Contains(""))
                        throw new UsageException("invalid", "TARGET and PATH cannot be empty.", "Nothing was changed.");
                    var directory = MachineDirectory.Of(run);
                    string[] arguments =
                    [
                        "restore",
                        $"--target={run.Get(target)}",
                        $"--overwrite={run.Get(overwrite)}",
                        $"--json={run.Json}",
                        $"--yes={run.Get(yes)}",
                        $"--dry-run={run.IsDryRun}",
                        .. run.Get(paths).Select(MachineJob.Include),
                        "--",
                        run.Get(snapshot),
                    ];
                    var surroundings = directory.WithVault(run.Surroundings, directory.ReadConfig());
                    return HoldfastCommandLine.RunAsync(
                        [.. arguments.Where(argument => argument != "--overwrite=")],
                        surroundings with
                        {
                            Out = run.Report.Screen,
                            Interrupted = cancellationToken,
                        }
                    );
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
                var directory = MachineDirectory.Of(run);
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
