namespace Holdfast.Vault.Locks;

/// <summary>What a command learns from the agent on its machine.</summary>
public interface ILeaseSource
{
    /// <summary>Returns the lease's name in locks, and how long deletions may go on; null without a lease.</summary>
    /// <remarks>The time counts from before the call.</remarks>
    Task<(string Party, TimeSpan Left)?> AskAsync(CancellationToken token);

    /// <inheritdoc cref="LockParty.IsOverAsync"/>
    Task<bool> IsOverAsync(string party, CancellationToken token);
}

/// <summary>
/// Ties a command's locks to the lease of its cluster node (ADR 163). Other nodes remove those locks once the lease has
/// ended, so the command deletes only while the lease is known to last.
/// </summary>
public sealed class NodeLease(ILeaseSource source, TimeProvider time)
{
    // An agent that restarts keeps its lease.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(250);

    private readonly Lock _lock = new();
    private Task<LockParty?>? _party;
    private Task _renewal = Task.CompletedTask;
    private (long Asked, TimeSpan Length) _grant;

    private TimeSpan Left
    {
        get
        {
            lock (_lock)
                return _grant.Length - time.GetElapsedTime(_grant.Asked);
        }
    }

    /// <summary>Returns who takes the locks; null if the node has no lease at the first call.</summary>
    internal Task<LockParty?> JoinAsync(CancellationToken token)
    {
        lock (_lock)
            return (_party ??= AskAsync()).WaitAsync(token);

        async Task<LockParty?> AskAsync() =>
            await source.AskAsync(CancellationToken.None) is var (name, _) ? new(name, source.IsOverAsync) : null;
    }

    /// <summary>Runs a deletion, and cancels it when the lease is no longer known to last.</summary>
    /// <exception cref="HoldfastException"><c>lock.lost</c>.</exception>
    internal async Task GuardAsync(Func<CancellationToken, Task> delete, CancellationToken token)
    {
        if (_party is null || await _party is not { } party)
        {
            await delete(token);
            return;
        }

        await RenewAsync(party).WaitAsync(token);
        using var expired = new CancellationTokenSource(Positive(Left), time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(expired.Token, token);
        using var done = new CancellationTokenSource();
        var extending = ExtendAsync(party, expired, done.Token);
        try
        {
            await delete(either.Token);
        }
        catch (OperationCanceledException) when (expired.IsCancellationRequested && !token.IsCancellationRequested)
        {
            throw Ended();
        }
        finally
        {
            await done.CancelAsync();
            await extending.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private static TimeSpan Positive(TimeSpan span) => span > TimeSpan.Zero ? span : TimeSpan.Zero;

    private static HoldfastException Ended() =>
        new(
            ErrorKind.Conflict,
            "lock.lost",
            "This node's lease could not be confirmed, so other nodes may remove the command's lock. "
                + "It has stopped deleting.",
            "Check 'holdfast cluster status', and run the command again."
        );

    private async Task ExtendAsync(LockParty party, CancellationTokenSource expired, CancellationToken done)
    {
        while (!expired.IsCancellationRequested)
        {
            await Task.Delay(Pause, time, done).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (done.IsCancellationRequested)
                return;
            await RenewAsync(party).WaitAsync(done);
            expired.CancelAfter(Positive(Left));
        }
    }

    /// <summary>Ends when more than half of a grant is left. A failure is final.</summary>
    private Task RenewAsync(LockParty party)
    {
        lock (_lock)
            return _renewal.IsCompletedSuccessfully && Left <= _grant.Length / 2 ? _renewal = AskAsync() : _renewal;

        async Task AskAsync()
        {
            for (var started = time.GetTimestamp(); time.GetElapsedTime(started) < Patience; )
            {
                var asked = time.GetTimestamp();
                if (await source.AskAsync(CancellationToken.None) is var (name, length))
                {
                    if (name != party.Name)
                        break;
                    lock (_lock)
                        _grant = (asked, length);
                    if (Left > length / 2)
                        return;
                }

                await Task.Delay(Pause, time);
            }

            throw Ended();
        }
    }
}
