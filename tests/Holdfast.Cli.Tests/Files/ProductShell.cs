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
        var home = Directory.CreateTempSubdirectory("hf-sh-").FullName;
        try
        {
            var (file, log) = (Path.Combine(home, "script"), Path.Combine(home, "log"));
            await File.WriteAllTextAsync(
                file,
                $"""
                exec </dev/null >"$HOME/log" 2>&1
                trap 'kill $(jobs -p) 2>/dev/null || true; wait' EXIT
                set -ex -o pipefail
                {script}
                """
            );
            var start = new ProcessStartInfo("/bin/bash", [file])
            {
                WorkingDirectory = directory ?? Directory.CreateDirectory(Path.Combine(home, "work")).FullName,
            };
            await SetEnvironmentAsync(start, home);

            using var shell = Process.Start(start)!;
            using var timeout = new CancellationTokenSource(limit ?? Limit);
            await using (timeout.Token.Register(() => shell.Kill(entireProcessTree: true)))
                await shell.WaitForExitAsync(CancellationToken.None);

            var output = await File.ReadAllTextAsync(log);
            Assert.True(shell.ExitCode == 0, $"The script exited with {shell.ExitCode}:\n{output}");
            return output;
        }
        finally
        {
            Directory.Delete(home, recursive: true);
        }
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
