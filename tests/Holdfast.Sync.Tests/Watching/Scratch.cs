using System.Diagnostics;

namespace Holdfast.Sync.Tests.Watching;

/// <summary>A temporary directory for shell commands. What they mount in it is unmounted at the end.</summary>
internal sealed class Scratch : IDisposable
{
    private readonly TempDirectory _directory = new("holdfast-watch-");

    public string Path => _directory.Path;

    public string this[string name] => _directory[name];

    public TestProcess Start(string script) =>
        TestProcess.Start(
            new ProcessStartInfo("/bin/bash", ["-ec", script]) { WorkingDirectory = Path, RedirectStandardInput = true }
        );

    /// <summary>Returns the error output if the script fails, and otherwise null.</summary>
    public string? TryRun(string script)
    {
        using var shell = Start(script);
        return shell.WaitForExit() is { ExitCode: not 0 } failed ? failed.Errors : null;
    }

    public void Run(string script) => Assert.Null(TryRun(script));

    public void Dispose() => _directory.Dispose();
}
