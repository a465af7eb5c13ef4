using Holdfast.Cli.CommandLine;

namespace Holdfast.Cli.Disks;

internal static class ExportCommand
{
    public static Verb Create() => new("export", "Write a volume image as a virtual disk file.");
}
