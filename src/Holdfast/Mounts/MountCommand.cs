using Holdfast.Cli.CommandLine;

namespace Holdfast.Cli.Mounts;

internal static class MountCommand
{
    public static Verb Create() => new("mount", "Mount a vault read-only.");
}
