using Holdfast.Linux.Processes;

namespace Holdfast.Protection.Hooks;

/// <summary>Commands of the administrator around a backup, run by <c>/bin/sh</c>.</summary>
public sealed record HookCommands
{
    private static readonly TimeSpan LastWords = TimeSpan.FromSeconds(2);

    /// <summary>Gets the command before it; when it fails nothing is backed up.</summary>
    public string? Before { get; init; }

    /// <summary>Gets the command after it, whatever came of it: <c>$HOLDFAST_RESULT</c> is <c>ok</c> or <c>failed</c>.</summary>
    public string? After { get; init; }

    /// <summary>Gets how long each may take.</summary>
    /// <value>The default is null: as long as whoever waits for it likes.</value>
    public TimeSpan? Limit { get; init; }

    /// <summary>Runs the command before the backup.</summary>
    /// <exception cref="HoldfastException"><c>hook.failed</c>, <c>hook.timeout</c>.</exception>
    public Task BeforeAsync(CancellationToken cancellationToken) => Before is null ? Task.CompletedTask : RunAsync(Before, "", cancellationToken);

    /// <summary>Runs the command after it. No token ends it: what a command before the backup froze must thaw, whoever interrupts.</summary>
    /// <exception cref="HoldfastException"><c>hook.failed</c>, <c>hook.timeout</c>.</exception>
    public Task AfterAsync(bool succeeded) => After is null ? Task.CompletedTask : RunAsync(After, succeeded ? "ok" : "failed", CancellationToken.None);

    private async Task RunAsync(string command, string result, CancellationToken cancellationToken)
    {
        using var limit = new CancellationTokenSource(Limit ?? Timeout.InfiniteTimeSpan);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        using var process = ChildProcess.Start(new("/bin/sh", ["-c", command]) { Environment = new Dictionary<string, string?> { ["HOLDFAST_RESULT"] = result } });
        process.StandardInput.Close();
        var (error, output) = (new OutputTail(), new OutputTail());
        var reading = Task.WhenAll(error.ReadAsync(process.StandardError, CancellationToken.None), output.ReadAsync(process.StandardOutput, CancellationToken.None));
        try
        {
            await process.WaitForExitAsync(either.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new HoldfastException(ErrorKind.Conflict, "hook.timeout", $"Command '{command}' timed out after {Limit!.Value.TotalSeconds:0} s and was killed.", "Check the command, or raise command-timeout.");
        }

        if (process.ExitCode == 0) return;
        // What it left running may hold its output open for ever.
        await Task.WhenAny(reading, Task.Delay(LastWords, TimeProvider.System, CancellationToken.None));
        var said = $"{error}{output}".Trim();
        throw new HoldfastException(ErrorKind.Conflict, "hook.failed", $"Command '{command}' exited with code {process.ExitCode}{(said.Length > 0 ? ": " + said : "")}", "Run it manually to find the cause.");
    }
}
