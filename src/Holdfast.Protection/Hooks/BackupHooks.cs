using Holdfast.Linux.Processes;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Repository;

namespace Holdfast.Protection.Hooks;

/// <summary>The pre-command and the post-command of one backup. <c>/bin/sh</c> runs them.</summary>
/// <param name="limit">How long each may run; null for no limit.</param>
public sealed class BackupHooks(
    string? preCommand = null,
    string? postCommand = null,
    TimeSpan? limit = null,
    Action<string>? log = null
)
{
    private static readonly TimeSpan OutputWait = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan IndexWait = TimeSpan.FromSeconds(5);

    public bool HasPreCommand => preCommand is not null;

    /// <summary>Gets what is told true before the pre-command starts, and false before the post-command does.</summary>
    public Action<bool>? OnPostCommandPending { get; init; }

    /// <summary>
    /// Gets the post-command's error. It is not thrown, because it would hide the snapshot or the backup's own error.
    /// The creator of the hooks must report it, however the backup ended.
    /// </summary>
    public HoldfastException? PostCommandFailure { get; private set; }

    /// <summary>Runs a backup between the two commands.</summary>
    /// <param name="isSuccess">Decides whether the post-command sees <c>ok</c> in <c>$HOLDFAST_RESULT</c>.</param>
    /// <exception cref="HoldfastException"><c>hook.*</c> for the pre-command, or the backup's error.</exception>
    public async Task<T> RunAsync<T>(Func<Task<T>> backup, Func<T, bool> isSuccess, CancellationToken cancellationToken)
    {
        var (preCommandFailed, succeeded) = (false, false);
        OnPostCommandPending?.Invoke(true);
        try
        {
            if (await TryRunAsync("pre-command", preCommand, "", cancellationToken) is { } error)
            {
                // A pre-command that failed could clean up. One that was killed could not.
                preCommandFailed = error.Code == "hook.failed";
                throw error;
            }

            var result = await backup();
            succeeded = isSuccess(result);
            return result;
        }
        finally
        {
            OnPostCommandPending?.Invoke(false);
            if (!preCommandFailed)
                await RunPostCommandAsync(succeeded);
        }
    }

    /// <summary>Runs the post-command. It undoes the pre-command, so it is never cancelled.</summary>
    public async Task RunPostCommandAsync(bool succeeded) =>
        PostCommandFailure = await TryRunAsync("post-command", postCommand, succeeded ? "ok" : "failed", default);

    /// <summary>Runs a backup between the two commands, with a shared lock on the vault and its index loaded.</summary>
    internal async Task<T> RunLockedAsync<T>(
        VaultRepository vault,
        Func<VaultLock, CancellationToken, Task<T>> backup,
        Func<T, bool> isSuccess,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        // A pre-command may stop a service. It must not run before a wait for the lock, or before a certain refusal.
        var locksFirst = HasPreCommand && (vault.Locking.RetryFor > TimeSpan.Zero || vault.Locking.IsDisabled);
        await using var early = locksFirst ? await VaultLock.ShareAsync(vault, time, cancellationToken) : null;
        return await RunAsync(LockAsync, isSuccess, cancellationToken);

        async Task<T> LockAsync()
        {
            await using var late = early is null ? await VaultLock.ShareAsync(vault, time, cancellationToken) : null;
            var held = (early ?? late)!;
            return await held.WhileHeldAsync(token => BackUpAsync(held, token), cancellationToken);
        }

        async Task<T> BackUpAsync(VaultLock held, CancellationToken token)
        {
            await vault.LoadIndexAsync(token);
            try
            {
                return await backup(held, token);
            }
            catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
            {
                await KeepUploadedPacksAsync(vault, held, time);
                throw;
            }
        }
    }

    private static async Task KeepUploadedPacksAsync(VaultRepository vault, VaultLock held, TimeProvider time)
    {
        using var timeout = new CancellationTokenSource(IndexWait, time);
        try
        {
            // Without the lock, a prune may have deleted them.
            await held.EnsureHeldAsync(timeout.Token);
            await vault.IndexUploadedPacksAsync(timeout.Token);
        }
        catch (Exception error) when (error is HoldfastException or OperationCanceledException)
        {
            // The next backup uploads their data again.
        }
    }

    private async Task<HoldfastException?> TryRunAsync(
        string name,
        string? command,
        string result,
        CancellationToken cancellationToken
    )
    {
        if (command is null)
            return null;
        log?.Invoke($"running {name}: {command}");
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(limit ?? Timeout.InfiniteTimeSpan);
        Dictionary<string, string?> environment = new() { ["HOLDFAST_RESULT"] = result };
        using var process = ChildProcess.Start(new("/bin/sh", ["-c", command]) { Environment = environment });
        process.StandardInput.Close();
        var (error, output) = (new OutputTail(), new OutputTail());
        var reading = Task.WhenAll(
            error.ReadAsync(process.StandardError, CancellationToken.None),
            output.ReadAsync(process.StandardOutput, CancellationToken.None)
        );
        try
        {
            await process.WaitForExitAsync(timeout.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return new HoldfastException(
                ErrorKind.Conflict,
                "hook.timeout",
                $"Command '{command}' timed out after {limit!.Value.TotalSeconds:0} s and was killed.",
                "Check the command, or raise command-timeout."
            );
        }

        if (process.ExitCode == 0)
            return null;

        // A process that it left running may keep its output open.
        await Task.WhenAny(reading, Task.Delay(OutputWait, TimeProvider.System, CancellationToken.None));
        var text = $"{error}{output}".Trim();
        return new HoldfastException(
            ErrorKind.Conflict,
            "hook.failed",
            $"Command '{command}' exited with code {process.ExitCode}{(text.Length > 0 ? ": " + text : "")}",
            "Run it manually to find the cause."
        );
    }
}
