using System.Diagnostics;

namespace Holdfast.Management.Tests.Service;

internal static class DevCommands
{
    /// <summary>Runs the program against the service, checks its exit code and returns its output and errors.</summary>
    public static async Task<string> RunAsync(this DevService dev, int exitCode, string[] arguments, string input = "")
    {
        var program = Path.Join(DevService.Root(), "dist", "holdfast");
        var start = new ProcessStartInfo(program, [.. arguments, "--run-dir", dev.State])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        using var process = Process.Start(start)!;
        await process.StandardInput.WriteAsync(input);
        process.StandardInput.Close();
        var streams = await Task.WhenAll(
            process.StandardOutput.ReadToEndAsync(),
            process.StandardError.ReadToEndAsync()
        );
        await process.WaitForExitAsync();
        var text = string.Concat(streams);
        Assert.True(process.ExitCode == exitCode, $"{string.Join(' ', arguments)} exited {process.ExitCode}: {text}");
        return text;
    }
}
