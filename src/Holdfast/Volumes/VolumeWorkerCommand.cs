using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Contracts.Helpers.Volumes;
using Holdfast.Workers.SharedVolumes;

namespace Holdfast.Cli.Volumes;

/// <summary><c>holdfast volume-worker</c>: a shared volume's server or mount, which the agent starts.</summary>
internal static class VolumeWorkerCommand
{
    public static Verb Create()
    {
        var kind = new Argument<string>("KIND") { Description = "Either server or mount." };
        kind.AcceptOnlyFromAmong(VolumeFiles.Server, VolumeFiles.Mount);
        var volume = new Argument<string>("VOLUME") { Description = "The volume's name." };
        var directory = new Argument<string>("DIRECTORY") { Description = "The attached disk, or the mount point." };
        var epoch = new Argument<string>("EPOCH") { Description = "The epoch of its placement." };
        return new Verb(
            "volume-worker",
            "Serve or mount a shared volume for the agent.",
            "holdfast volume-worker mount data /srv/data 1.1"
        )
        {
            kind,
            volume,
            directory,
            epoch,
        }.Does(
            async (run, stop) =>
            {
                var files = new VolumeFiles(run.Get(GlobalOptions.RunDirectory) ?? "/run/holdfast", run.Get(volume));
                using var worker = new VolumeWorker(
                    files,
                    run.Get(directory),
                    run.Get(epoch),
                    run.Surroundings.ForWorker()
                );
                await (
                    run.Get(kind) == VolumeFiles.Server
                        ? ServerWorker.RunAsync(worker, stop)
                        : MountWorker.RunAsync(worker, stop)
                );
            }
        );
    }
}
