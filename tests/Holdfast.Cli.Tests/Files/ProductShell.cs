using System.Diagnostics;

namespace Holdfast.Cli.Tests.Files;

/// <summary>Runs bash scripts with <c>holdfast</c> on the PATH, a private home directory and no terminal.</summary>
internal static class ProductShell
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(5);

    /// <summary>Runs a script until its first failing command, and fails the test with the script's trace.</summary>
    /// <param name="directory">The working directory; null for an empty one that is removed afterwards.</param>
    /// <remarks>Background jobs of the script are stopped when it ends.</remarks>
    public static async Task<string> RunAsync(string script, string? directory = null, TimeSpan? limit = null)
    {
        using var home = new TempDirectory("hf-sh-");
        await File.WriteAllTextAsync(
            home["script"],
            $"""
            exec </dev/null >"$HOME/log" 2>&1
            trap 'kill $(jobs -p) 2>/dev/null || true; wait' EXIT
            set -ex -o pipefail
            {script}
            """
        );
        var start = new ProcessStartInfo("/bin/bash", [home["script"]])
        {
            WorkingDirectory = directory ?? Directory.CreateDirectory(home["work"]).FullName,
        };
        await SetEnvironmentAsync(start, home.Path);

        using var shell = TestProcess.Start(start);
        try
        {
            await shell.WaitForExitAsync(limit ?? Limit);
        }
        catch (TimeoutException)
        {
            // The script may have been waiting for data, so this must not be a timeout that allows a rerun.
            Assert.Fail($"The script did not end:\n{await File.ReadAllTextAsync(home["log"])}");
        }

        var output = await File.ReadAllTextAsync(home["log"]);
        Assert.True(shell.ExitCode == 0, $"The script exited with {shell.ExitCode}:\n{output}");
        return output;
    }

    private static async Task SetEnvironmentAsync(ProcessStartInfo start, string home)
    {
        var launcher = Path.Combine(Directory.CreateDirectory(Path.Combine(home, "bin")).FullName, "holdfast");
        await File.WriteAllTextAsync(launcher, $"#!/bin/sh\nexec {ProductProgram.InShell} \"$@\"\n");
        File.SetUnixFileMode(launcher, UnixFileMode.UserRead | UnixFileMode.UserExecute);

        start.Environment.Clear();
        start.Environment["PATH"] = $"{home}/bin:{Environment.GetEnvironmentVariable("PATH")}";
        start.Environment["HOME"] = home;
        if (Environment.GetEnvironmentVariable("HOLDFAST_TEST_RUN") is { } mark) // ./test finds leftovers by it.
            start.Environment["HOLDFAST_TEST_RUN"] = mark;
        start.Environment["HOLDFAST_KEY_CACHE"] = "off";
    }
}
