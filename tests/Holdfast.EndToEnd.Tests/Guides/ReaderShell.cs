using Holdfast.Lab.Hosts;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Guides;

/// <summary>A root shell on a lab host. Exported variables carry over from one script to the next.</summary>
internal static class ReaderShell
{
    private const string Prelude = """
        set -e -o pipefail
        cd
        [ ! -e .exports ] || . ./.exports
        trap 'echo "failed with $?: $BASH_COMMAND"' ERR
        trap 'export -p >~/.exports' EXIT
        """;

    /// <summary>Runs a script and returns its output. The first command that fails also fails the test.</summary>
    public static async Task<string> ShellAsync(this LabHost host, string script)
    {
        var result = await host.RunAsync(["bash", "-c", $"{Prelude}\n{script}"], Wait.Limit);
        Assert.True(result.ExitCode == 0, $"On {host.Name}:\n{result.Output}");
        return result.Output.Trim();
    }

    /// <summary>Repeats a script until it succeeds with the expected output.</summary>
    public static Task UntilAsync(this LabHost host, string script, string expected = "") =>
        Safety.CheckAsync(() => Wait.AssertAsync(async () => Assert.Equal(expected, await host.ShellAsync(script))));
}
