using System.Diagnostics;
using Holdfast.Sync.Tests.Support;

namespace Holdfast.Sync.Tests.Endpoints;

internal static class Shell
{
    public static async Task<string> RunAsync(string directory, string script)
    {
        var start = new ProcessStartInfo("bash", ["-euo", "pipefail", "-c", script]) { WorkingDirectory = directory };
        var result = await TestProcess.RunAsync(start);
        Assert.True(result.ExitCode == 0, $"{script}\n{result.Output}{result.Errors}");
        return result.Output.TrimEnd();
    }

    public static Task<string> ShellAsync(this TestTree tree, string script) => RunAsync(tree.Root, script);

    /// <summary>Every name with its type, mode, owner, mtime, link count, target, attributes and content.</summary>
    public static Task<string> DumpAsync(this TestTree tree) =>
        tree.ShellAsync(
            """
            list() { find . -mindepth 1 -name .holdfast -prune -o "$@" | LC_ALL=C sort -z; }
            { list ! -type d -printf '%p %y %m %U:%G %T@ %n %l\0'; list -type d -printf '%p %m %U:%G\0'
              list -type f -print0 | xargs -0r sha256sum; list -print0 | xargs -0r getfattr -hd -m- -e hex; } | cat -v
            """
        );
}
