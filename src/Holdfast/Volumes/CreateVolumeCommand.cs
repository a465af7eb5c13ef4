using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Contracts;
using Holdfast.Contracts.Volumes;

namespace Holdfast.Cli.Volumes;

/// <summary><c>holdfast volume create</c></summary>
internal static class CreateVolumeCommand
{
    public static Verb Create()
    {
        var (name, wait, timeout) = (VolumeCommands.Name(), Arguments.Wait(), Arguments.Timeout());
        var device = Arguments.Text("--device", "A disk with ext4 or XFS: UUID=… or a path under /dev.", "DEVICE");
        var path = Arguments.Text("--path", "The mount point on every member.", "PATH");
        device.Required = path.Required = true;
        var nodes = Arguments.List(
            "--nodes",
            "The nodes that can attach the disk. The default is every member.",
            "NODES"
        );
        var fence = Arguments.Text(
            "--fence",
            "How a lost node is fenced, as for a disk: reservation, operator, power or lease.",
            "METHOD"
        );
        var ownerTimeout = Arguments.Text(
            "--owner-timeout",
            "How long I/O waits for an attached node before it fails. The default is 2m.",
            "DURATION"
        );
        var port = new Option<int?>("--port")
        {
            Description = "The TCP port on the attached node. The default is the first from 7600 that no volume has.",
            HelpName = "PORT",
        };
        var dryRun = new Option<bool>("--dry-run") { Description = "Validate it and print its YAML. Create nothing." };
        return new Verb(
            "create",
            "Create a cluster shared volume. The disk is never formatted, and keeps its files.",
            "holdfast volume create data --device /dev/mapper/data --path /srv/data --wait",
            "holdfast volume create data --device /dev/mapper/data --path /srv/data --fence power --dry-run"
        )
        {
            name,
            device,
            path,
            nodes,
            fence,
            ownerTimeout,
            port,
            dryRun,
            wait,
            timeout,
        }.Does(
            async (run, stop) =>
            {
                var request = new VolumeCreateRequest(
                    run.Get(name),
                    run.Get(device)!,
                    Path.TrimEndingDirectorySeparator(run.Get(path)!),
                    run.Get(nodes),
                    run.Get(fence),
                    run.Get(ownerTimeout),
                    run.Get(port)
                );
                var call = ClusterVolumeApi.Create.With("dryRun", run.Get(dryRun));
                var made = await run.Agent.CallAsync(call, request, stop);
                if (made.Created && run.Get(wait))
                {
                    var title = $"Mounting shared volume {made.Name}…";
                    await VolumeWait.UntilAsync(run, made.Name, title, run.Get(timeout), IsOnline, stop);
                }

                var state = run.Get(wait) ? "is" : "will be";
                run.Report.Result(made, _ =>
                    run.Report.Line(
                        made.Created
                            ? $"Shared volume {made.Name} was created, and {state} mounted on {request.Path}."
                            : made.Yaml.TrimEnd()
                    )
                );
            }
        );
    }

    private static bool IsOnline(ClusterVolume volume) => volume.State == VolumeState.Online;
}
