using Holdfast.Cli.CommandLine;
using Holdfast.Contracts.Helpers;
using Holdfast.Linux.Processes;
using Holdfast.Vault.Trees;
using Holdfast.Workers.Vaults;

namespace Holdfast.Cli.InstantRestores;

/// <summary>
/// Runs the current command line again in a process that detaches once it is ready. Until then that process has the
/// caller's input and error stream, so it asks for a password and reports errors itself.
/// </summary>
internal static class BackgroundServer
{
    private const string Variable = "HOLDFAST_DETACH";
    private const string ServiceVariable = "HOLDFAST_IS_SERVICE";
    private const string ReadyLine = "\0";

    /// <summary>Returns what detaches this process if it is the server, and otherwise null.</summary>
    public static Daemon? Current(Invocation run) => run.Surroundings.Environment(Variable) == "1" ? new() : null;

    /// <summary>Tells whether systemd started the command itself, and not a shell that it once started.</summary>
    public static bool IsService(Invocation run) =>
        run.Surroundings.Environment(ServiceVariable) == "1"
        || run.Surroundings.Environment("SYSTEMD_EXEC_PID") == $"{Environment.ProcessId}";

    public static void Detach(Invocation run, Daemon daemon, string logPath)
    {
        run.Surroundings.Out.WriteLine(ReadyLine);
        daemon.Detach(logPath);
    }

    /// <summary>Returns 0 once the server has detached, or its exit code if it ends before that.</summary>
    public static async Task<int> StartAsync(Invocation run, CancellationToken cancellationToken)
    {
        var commandLine = ByteText.Decode(await File.ReadAllBytesAsync("/proc/self/cmdline", cancellationToken));
        var arguments = commandLine.Split('\0')[1..^1].Select(one => Utf8Values.RequireUtf8(one, "--instant"));
        var logins = run.Surroundings.Logins;
        var environment = LoginInput.EnvironmentFor(logins);
        environment[Variable] = "1";
        environment[ServiceVariable] = IsService(run) ? "1" : null;
        var spec = new ProcessSpec(Environment.ProcessPath!, [.. arguments]) { Environment = environment };

        // It is not disposed, which would kill it.
        var server = ChildProcess.Start(spec, inheritInput: logins.Count == 0, inheritError: true);
        await using var interrupt = cancellationToken.Register(server.Terminate);
        if (logins.Count > 0)
        {
            await using var input = server.StandardInput;
            await input.WriteAsync(
                LoginInput.LineFor(logins) + await run.Surroundings.In.ReadToEndAsync(cancellationToken)
            );
        }

        var isReady = false;
        while (await server.StandardOutput.ReadLineAsync(CancellationToken.None) is { } line)
        {
            if (line == ReadyLine)
                isReady = true;
            else
                run.Surroundings.Out.WriteLine(line);
        }

        if (isReady && !server.HasExited)
            return 0;
        await server.WaitForExitAsync(CancellationToken.None);
        return server.ExitCode;
    }
}
