using System.CommandLine;

namespace Holdfast.Cli.Mounts;

internal static class InsideOption
{
    public static Option<bool> Create() =>
        new("--inside")
        {
            Description = "Use the files inside a volume image (ext4 or XFS). Partitions are /p1, /p2... Needs root.",
        };
}
