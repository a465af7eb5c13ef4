using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Contracts;
using Holdfast.Contracts.Volumes;

namespace Holdfast.Cli.Volumes;

/// <summary><c>holdfast volume maintenance</c></summary>
internal static class VolumeMaintenanceCommand
{
    public static Verb Create()
    {
        var (name, yes, timeout) = (VolumeCommands.Name(), Confirmation.Option(), Arguments.Timeout());
        var end = new Option<bool>("--end") { Description = "End maintenance mode." };
        var dryRun = new Option<bool>("--dry-run") { Description = "Only list the roles that would move or stop." };
        return new Verb(
            "maintenance",
            "Restrict a shared volume to its attached node. Returns when no other node has it mounted.",
            "holdfast volume maintenance data --dry-run",
            "holdfast volume maintenance data",
            "holdfast volume maintenance data --end"
        )
        {
            name,
            end,
            dryRun,
            yes,
            timeout,
        }
            .Destructive()
            .Does(
                async (run, stop) =>
                {
                    var volume = run.Get(name);
                    if (run.Get(end) && run.Get(dryRun))
                        throw new UsageException("invalid", "--end and --dry-run cannot be used together.");
                    if (run.Get(end))
                    {
                        run.Report.Done(await run.Agent.CallAsync(ClusterVolumeApi.EndMaintenance.At(volume), stop));
                        return;
                    }

                    var preview = await run.Agent.CallAsync(ClusterVolumeApi.PreviewMaintenance.At(volume), stop);
                    if (run.Get(dryRun) || !run.Json)
                        run.Report.Result(preview, _ => Describe(preview).ToList().ForEach(run.Report.Line));
                    if (run.Get(dryRun))
                        return;

                    Confirmation.Ask(run, yes, $"Unmount {volume} on every node except {preview.AttachedNode}?");
                    var begun = await run.Agent.CallAsync(ClusterVolumeApi.StartMaintenance.At(volume), stop);
                    await VolumeWait.UntilAsync(
                        run,
                        volume,
                        $"Unmounting {volume}…",
                        run.Get(timeout),
                        IsRestricted,
                        stop
                    );
                    run.Report.Result(begun, _ =>
                        run.Report.Line(
                            $"Shared volume {volume} is in maintenance mode: only {begun.AttachedNode} can use it."
                        )
                    );
                }
            );
    }

    private static bool IsRestricted(ClusterVolume volume) =>
        volume.Mounts.All(mount =>
            mount.Node == volume.AttachedNode || mount.State is VolumeMountState.Maintenance or VolumeMountState.Offline
        );

    private static IEnumerable<string> Describe(VolumeMaintenance preview) =>
        preview.Affected.Count == 0
            ? ["No role is affected."]
            : preview.Affected.Select(role =>
                role.MovesTo is { } target
                    ? $"Role {role.Role} moves from {role.Node} to {target}."
                    : $"Role {role.Role} stops on {role.Node} until maintenance ends."
            );
}
