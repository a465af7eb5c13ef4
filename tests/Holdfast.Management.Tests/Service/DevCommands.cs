using System.Diagnostics;

namespace Holdfast.Management.Tests.Service;

internal static class DevCommands
{
    /// <summary>Runs the program against the service, checks its exit code and returns its output and errors.</summary>
    public static async Task<string> RunAsync(this DevService dev, int exitCode, string[] arguments, string input = "")
    {
        var result = await dev.TryAsync(arguments, input);
        var text = result.Output + result.Errors;
        Assert.True(result.ExitCode == exitCode, $"{string.Join(' ', arguments)} exited {result.ExitCode}: {text}");
        return text;
    }

    /// <summary>Runs a command that may fail.</summary>
    public static async Task<ProcessResult> TryAsync(this DevService dev, string[] arguments, string input = "")
    {
        var program = Path.Join(DevService.Root(), "dist", "holdfast");
        var start = new ProcessStartInfo(program, [.. arguments, "--run-dir", dev.State])
        {
            RedirectStandardInput = true,
        };
        using var process = TestProcess.Start(start);
        await process.Input.WriteAsync(input);
        process.Input.Close();
        return await process.WaitForExitAsync();
    }
}
