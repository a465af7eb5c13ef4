using System.Diagnostics;

namespace Holdfast.Volumes.Tests.Support;

internal static class Shell
{
    public static async Task<string> RunAsync(string directory, string script)
    {
        var result = await TestProcess.RunAsync(
            Of(directory, script),
            Tier.IsLong ? TimeSpan.FromMinutes(40) : Wait.Limit
        );
        Assert.True(result.ExitCode == 0, $"{script}\nended with {result.ExitCode}:\n{result.Output}{result.Errors}");
        return result.Output.Trim();
    }

    public static ProcessStartInfo Of(string directory, string script) =>
        new("bash", ["-euo", "pipefail", "-c", script])
        {
            WorkingDirectory = directory,
            Environment = { ["LC_ALL"] = "C" },
        };

    /// <summary>Runs system calls that may wait for the server, which needs the thread pool.</summary>
    public static Task InBackground(Action calls) =>
        Task.Factory.StartNew(calls, default, TaskCreationOptions.LongRunning, TaskScheduler.Default);
}
