using System.CommandLine;
using Holdfast.Cli.CommandLine;

namespace Holdfast.Cli.Daemons;

/// <summary>Where the daemons keep what they keep.</summary>
internal static class DaemonOptions
{
    public static Option<string?> State(string otherwise) => Arguments.Text("--state", $"The state directory. The default is $HOLDFAST_STATE or {otherwise}.", "DIR");
}
