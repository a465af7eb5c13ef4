using System.CommandLine;

namespace Holdfast.Cli.CommandLine;

/// <summary>Options that every command takes.</summary>
internal static class GlobalOptions
{
    public static Option<bool> Json { get; } = new("--json") { Description = "Print JSON (one document per line for streams).", Recursive = true };

    public static Option<string?> RunDirectory { get; } = new("--run-dir")
    {
        Description = "Directory of the agent's socket. The default is $HOLDFAST_RUN or /run/holdfast.",
        HelpName = "DIR",
        Recursive = true,
    };
}
