using Holdfast.Cli.CommandLine;

namespace Holdfast.Cli.Recoveries;

internal static class RecoveryCommands
{
    public static VerbGroup Create() => new("recovery", "List and manage active recoveries.");
}
