using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.DryRuns;
using Holdfast.Contracts;
using Holdfast.Contracts.Fleet;

namespace Holdfast.Cli.Fleet;

/// <summary>The commands that read a fleet machine's backups and logs through the cluster.</summary>
internal static class FleetBackupCommands
{
    public static Verb Snapshots()
    {
        var name = FleetCommands.Name();
        return new Verb("snapshots", "List a machine's snapshots, newest first.", "holdfast fleet snapshots web1")
        {
            name,
        }.Does(
            (run, cancellationToken) =>
                run.ShowAsync(
                    FleetApi.ListSnapshots.At(run.Get(name)),
                    list => FleetText.WriteSnapshots(list, run.Report),
                    cancellationToken
                )
        );
    }

    public static Verb Ls()
    {
        var (name, snapshot) = (FleetCommands.Name(), Snapshot());
        var path = new Argument<string>("PATH")
        {
            Description = "A directory in the snapshot. C:\\Users is /C/Users.",
            DefaultValueFactory = _ => "/",
        };
        return new Verb("ls", "List a directory of a machine's snapshot.", "holdfast fleet ls pc7 1a2b3c4d /C/Users")
        {
            name,
            snapshot,
            path,
        }.Does(
            (run, cancellationToken) =>
                run.ShowAsync(
                    FleetApi.ListFiles.At(run.Get(name), run.Get(snapshot)).With("path", run.Get(path)),
                    list => FleetText.WriteFiles(list, run.Report),
                    cancellationToken
                )
        );
    }

    public static Verb Download()
    {
        var (name, snapshot) = (FleetCommands.Name(), Snapshot());
        var path = new Argument<string>("PATH") { Description = "A file or directory in the snapshot." };
        var file = new Option<string>("--out")
        {
            Description = "The file to create.",
            HelpName = "FILE",
            Required = true,
        };
        return new Verb(
            "download",
            "Download a file from a machine's snapshot, or a directory as a ZIP archive.",
            "holdfast fleet download pc7 1a2b3c4d /C/Users/anna --out anna.zip"
        )
        {
            name,
            snapshot,
            path,
            file,
        }.Does(
            async (run, cancellationToken) =>
            {
                var content = FleetApi.Download.At(run.Get(name), run.Get(snapshot)).With("path", run.Get(path));
                await NewFile.WriteAsync(run.Get(file), stream =>
                    run.Agent.DownloadAsync(content, stream, cancellationToken)
                );
                run.Report.Done(new($"Saved {run.Get(file)}."));
            }
        );
    }

    public static Verb RequestRestore()
    {
        var (name, snapshot, yes) = (FleetCommands.Name(), Snapshot(), Confirmation.Option());
        var target = new Argument<string>("TARGET") { Description = "The directory on the machine to restore into." };
        var paths = new Argument<string[]>("PATH")
        {
            Description = "The paths in the snapshot to restore. The default is all.",
            Arity = ArgumentArity.ZeroOrMore,
        };
        var print = new Option<bool>("--print")
        {
            Description = "Only print the commands for the machine or its replacement.",
        };
        return new Verb(
            "request-restore",
            "Have a machine restore files at its next poll, if it allows restores.",
            "holdfast fleet request-restore web1 1a2b3c4d /tmp/restored /etc/nginx",
            "holdfast fleet request-restore web1 1a2b3c4d / --print"
        )
        {
            name,
            snapshot,
            target,
            paths,
            print,
            yes,
        }
            .Destructive(
                (run, stop) =>
                    FleetPreviews.RestoreAsync(
                        run.Agent,
                        run.Get(name),
                        new(run.Get(snapshot), run.Get(target), run.Get(paths)),
                        stop
                    )
            )
            .Does(
                async (run, cancellationToken) =>
                {
                    var request = new FleetRestoreRequest(run.Get(snapshot), run.Get(target), run.Get(paths));
                    if (!run.Get(print))
                    {
                        Confirmation.Ask(
                            run,
                            yes,
                            $"Restore into {request.Target} on {run.Get(name)}, over existing files?"
                        );
                        run.Report.Done(
                            await run.Agent.CallAsync(FleetApi.Restore.At(run.Get(name)), request, cancellationToken)
                        );
                        return;
                    }

                    run.Report.Result(
                        await run.Agent.CallAsync(
                            FleetApi.DescribeRestore.At(run.Get(name)),
                            request,
                            cancellationToken
                        ),
                        commands =>
                        {
                            run.Report.Line($"On {run.Get(name)}:\n  {commands.OnMachine}\nFor a replacement:");
                            foreach (var (index, step) in commands.OnReplacement.Index())
                                run.Report.Line($"  {index + 1}. {step}");
                        }
                    );
                }
            );
    }

    public static Verb Log()
    {
        var name = FleetCommands.Name();
        var id = new Argument<string?>("RUN")
        {
            Description = "A run from 'fleet show'. The default is the last that ended.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        return new Verb("log", "Show the output that a machine reported for a run.", "holdfast fleet log web1")
        {
            name,
            id,
        }.Does(
            async (run, cancellationToken) =>
            {
                var wanted = run.Get(id) ?? await LastRunAsync(run, run.Get(name), cancellationToken);
                await run.ShowAsync(
                    FleetApi.GetLog.At(run.Get(name), wanted),
                    log => FleetText.WriteLog(log, run.Report),
                    cancellationToken
                );
            }
        );
    }

    private static async Task<string> LastRunAsync(Invocation run, string name, CancellationToken cancellationToken) =>
        (await run.Agent.CallAsync(FleetApi.GetMachine.At(name), cancellationToken)).Runs.MaxBy(known => known.Ended)
            is { Ended: not null } last
            ? last.Id
            : throw new HoldfastException(
                ErrorKind.NotFound,
                "fleet.no-run",
                $"Machine {name} has not finished a run yet."
            );

    private static Argument<string> Snapshot() => new("SNAPSHOT") { Description = "An ID from 'fleet snapshots'." };
}
