using System.CommandLine;
using Holdfast.Blocks.ImageFiles;
using Holdfast.Blocks.ImageFiles.HelperVm;
using Holdfast.Cli.CommandLine;
using Holdfast.Linux.Processes;

namespace Holdfast.Cli.Mounts;

/// <summary>Runs <see cref="ImageHelper"/>, which ends when its input does, or a <see cref="HelperVmServer"/>.</summary>
internal static class ImageHelperCommand
{
    public static Verb Create()
    {
        var version = new Argument<int>("VERSION") { Description = "The protocol version." };
        var vm = Arguments.Text("--vm", "Run a helper VM, with a socket of this name.", "NAME");
        var idle = new Option<int>("--idle")
        {
            Description = "How many seconds an unused helper VM stays.",
            HelpName = "N",
        };
        var verb = new Verb(
            ImageHelper.Command,
            "Read the file systems of an image (internal; started by --inside).",
            "holdfast image-helper 2"
        )
        {
            version,
            vm,
            idle,
        };
        verb.Hidden = true;
        return verb.Does(
            async (run, cancellationToken) =>
            {
                if (run.Get(version) != ImageHelper.ProtocolVersion)
                    throw new UsageException("invalid", "Holdfast was upgraded during the command.", "Run it again.");
                if (run.Get(vm) is not { } name)
                {
                    ImageHelper.Run(run.Surroundings.OpenInput(), run.Surroundings.OpenOutput());
                    return;
                }

                var daemon = new Daemon();
                using var server = new HelperVmServer(Path.GetFileName(name), run.Surroundings.Time);
                run.Surroundings.Out.WriteLine(server.SocketPath);
                run.Surroundings.Out.Flush();
                daemon.Detach("/dev/null");
                await server.RunAsync(TimeSpan.FromSeconds(run.Get(idle)), cancellationToken);
            }
        );
    }
}
