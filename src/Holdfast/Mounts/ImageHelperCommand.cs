using System.CommandLine;
using Holdfast.Blocks.ImageFiles;
using Holdfast.Cli.CommandLine;

namespace Holdfast.Cli.Mounts;

/// <summary>Runs <see cref="ImageHelper"/>. It ignores Ctrl-C: its parent ends it by closing its input.</summary>
internal static class ImageHelperCommand
{
    public static Verb Create()
    {
        var version = new Argument<int>("VERSION") { Description = "The protocol version." };
        var verb = new Verb(
            ImageHelper.Command,
            "Read the file systems of an image (internal; started by --inside).",
            "holdfast image-helper 1"
        )
        {
            version,
        };
        verb.Hidden = true;
        return verb.Does(
            (run, _) =>
            {
                if (run.Get(version) != ImageHelper.ProtocolVersion)
                    throw new UsageException("invalid", "Holdfast was upgraded during the command.", "Run it again.");
                ImageHelper.Run(run.Surroundings.OpenInput(), run.Surroundings.OpenOutput());
                return Task.CompletedTask;
            }
        );
    }
}
