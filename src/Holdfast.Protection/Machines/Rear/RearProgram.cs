using Holdfast.Linux.Processes;
using Holdfast.Protection.Databases;

namespace Holdfast.Protection.Machines.Rear;

/// <summary>Runs Relax-and-Recover with Holdfast's settings instead of the machine's.</summary>
internal static class RearProgram
{
    /// <summary>ReaR's own <c>EXTERNAL_*</c> defaults log in to an example host and ignore two exit codes.</summary>
    public const string CommonSettings = """
        BACKUP=EXTERNAL
        EXTERNAL_BACKUP=false
        EXTERNAL_RESTORE=false
        EXTERNAL_CHECK=true
        EXTERNAL_IGNORE_ERRORS=()
        OUTPUT=ISO
        OUTPUT_URL=null
        AUTOEXCLUDE_PATH=()
        AUTOEXCLUDE_MULTIPATH=n

        # ReaR requires less, but Debian's package does not depend on it.
        for index in "${!REQUIRED_PROGS[@]}"; do
          test "${REQUIRED_PROGS[index]}" != less || unset 'REQUIRED_PROGS[index]'
        done
        PROGS+=(less)

        """;

    private const string Program = "/usr/sbin/rear";

    public static bool IsInstalled => File.Exists(Program);

    public static string Quote(string word) => ShellCommand.Format([word]);

    /// <summary>Returns the settings that keep ReaR's state out of <c>/var/lib/rear</c>.</summary>
    public static string StateIn(string directory) =>
        $"VAR_DIR={Quote(directory)}\nDISKLAYOUT_FILE=$VAR_DIR/layout/disklayout.conf\n";

    /// <param name="directory">The working directory.</param>
    /// <param name="onLine">Receives each line of output. What it returns is written to ReaR's standard input.</param>
    /// <exception cref="HoldfastException"><c>rear.failed</c>.</exception>
    public static async Task RunAsync(
        string[] arguments,
        string directory,
        Func<string, Task<string?>> onLine,
        CancellationToken cancellationToken
    )
    {
        // The environment may hold the vault's password, and ReaR reads settings from it.
        using var rear = ChildProcess.StartTethered(
            new("/bin/sh", ["-c", "exec \"$0\" \"$@\" 2>&1", Program, .. arguments])
            {
                WorkingDirectory = directory,
                InheritEnvironment = false,
                Environment = new Dictionary<string, string?>
                {
                    ["PATH"] = ProcessSpec.SystemPath,
                    ["HOME"] = "/root",
                    ["TMPDIR"] = Environment.GetEnvironmentVariable("TMPDIR"),
                },
            }
        );
        string? error = null;
        var last = "no output";
        while (await rear.StandardOutput.ReadLineAsync(cancellationToken) is { } line)
        {
            if (line.Trim().Length == 0)
                continue;
            last = line;
            if (line.StartsWith("ERROR:", StringComparison.Ordinal))
                error ??= line["ERROR:".Length..].Trim();
            else if (error is "" && line.StartsWith('\''))
                error = line.Trim('\''); // ReaR quotes the cause of an internal error on a later line.
            if (await onLine(line) is not { } answer)
                continue;
            await rear.StandardInput.WriteLineAsync(answer);
            await rear.StandardInput.FlushAsync(cancellationToken);
        }

        await rear.WaitForExitAsync(cancellationToken);
        if (rear.ExitCode != 0)
        {
            throw new HoldfastException(
                ErrorKind.Unavailable,
                "rear.failed",
                $"'rear {arguments[^1]}' failed: {(string.IsNullOrWhiteSpace(error) ? last : error).Trim().TrimEnd('.')}.",
                "See its log in /var/log/rear."
            );
        }
    }
}
