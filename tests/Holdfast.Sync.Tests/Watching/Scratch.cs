using Holdfast.Linux.Processes;

namespace Holdfast.Sync.Tests.Watching;

/// <summary>A temporary directory for shell commands. What they mount in it is unmounted at the end.</summary>
internal sealed class Scratch : IDisposable
{
    public string Path { get; } = Directory.CreateTempSubdirectory("holdfast-watch-").FullName;

    public string this[string name] => System.IO.Path.Combine(Path, name);

    public ChildProcess Start(string script) =>
        ChildProcess.Start(new("/bin/bash", ["-ec", script]) { WorkingDirectory = Path });

    /// <summary>Returns the error output if the script fails, and otherwise null.</summary>
    public string? TryRun(string script)
    {
        using var shell = Start(script);
        var errors = shell.StandardError.ReadToEnd();
        shell.WaitForExit();
        return shell.ExitCode == 0 ? null : errors;
    }

    public void Run(string script) => Assert.Null(TryRun(script));

    public void Dispose() =>
        Run(
            """
            findmnt -rno TARGET | grep "^$PWD/" | sort -r | xargs -r -n1 umount -l
            chmod -R u+rwx . && rm -rf "$PWD"
            """
        );
}
