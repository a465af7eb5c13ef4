using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Output;
using Holdfast.Cluster.Naming;
using Holdfast.Contracts;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Volumes;

namespace Holdfast.Cli.Volumes;

/// <summary><c>holdfast volume …</c></summary>
internal static class VolumeCommands
{
    public static VerbGroup Create() =>
        new(
            "volume",
            "Manage cluster shared volumes; to list disks to back up, see 'volumes'. A shared volume is mounted on all members.",
            "holdfast volume create data --device /dev/mapper/data --path /srv/data",
            "holdfast volume list"
        )
        {
            CreateVolumeCommand.Create(),
            List(),
            Move(),
            VolumeMaintenanceCommand.Create(),
        };

    public static Argument<string> Name() => new("NAME") { Description = "The shared volume." };

    private static Verb List() =>
        new Verb(
            "list",
            "List cluster shared volumes, and where they are mounted.",
            "holdfast volume list",
            "holdfast volume list --json"
        ).Does((run, stop) => run.ShowAsync(ClusterVolumeApi.List, list => Write(list.Volumes, run.Report), stop));

    private static Verb Move()
    {
        var (name, wait, timeout) = (Name(), Arguments.Wait(), Arguments.Timeout());
        var to = Arguments.Text("--to", "The target node. The default is the best eligible node.", "NODE");
        return new Verb(
            "move",
            "Attach a shared volume to another node. I/O pauses, and roles keep running.",
            "holdfast volume move data --to b --wait"
        )
        {
            name,
            to,
            wait,
            timeout,
        }.Does(
            async (run, stop) =>
            {
                var volume = await run.Agent.CallAsync(ClusterVolumeApi.Get.At(run.Get(name)), stop);
                var limit = run.Get(wait) ? run.Get(timeout) : (TimeSpan?)null;
                await Roles.MoveCommand.RunAsync(run, volume.Name, NodeName.Normalize(run.Get(to)), limit, stop);
            }
        );
    }

    private static void Write(IReadOnlyList<ClusterVolume> volumes, Report report)
    {
        if (volumes.Count == 0)
        {
            report.Line(
                "No cluster shared volumes. Create one: holdfast volume create NAME --device DEVICE --path PATH"
            );
            return;
        }

        var table = new TextTable("VOLUME", "STATE", "PATH", "ATTACHED TO", "MOUNTED ON", "USED BY");
        foreach (var volume in volumes)
        {
            var mounted = volume.Mounts.Where(mount =>
                mount.State is VolumeMountState.Attached or VolumeMountState.Online
            );
            table.Row(
                volume.Name,
                Phrases.Word(volume.State),
                volume.Path,
                Phrases.OrNothing(volume.AttachedNode),
                Phrases.OrNothing(string.Join(", ", mounted.Select(mount => mount.Node))),
                Phrases.OrNothing(string.Join(", ", volume.Dependents.Select(dependent => dependent.Role)))
            );
        }

        table.Write(report.Out, report.Palette, report.Width);
        foreach (var volume in volumes.Where(volume => volume.Problems.Count > 0))
            TextWrap.Write(report.Out, $"{volume.Name}: {string.Join(' ', volume.Problems)}", report.Width, indent: 0);
    }
}
