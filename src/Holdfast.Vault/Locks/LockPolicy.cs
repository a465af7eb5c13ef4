namespace Holdfast.Vault.Locks;

/// <summary>How an opened vault takes its locks. The default fails at once if the vault is locked.</summary>
public sealed record LockPolicy
{
    private static readonly TimeSpan FirstPause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(30);

    public static LockPolicy Default { get; } = new();

    /// <summary>Gets how long to retry while another process holds a conflicting lock.</summary>
    public TimeSpan RetryFor { get; init; }

    /// <summary>Gets the callback for the start of a wait. It receives the conflict.</summary>
    public Action<HoldfastException>? OnWait { get; init; }

    /// <summary>Gets whether locking is off. Readers then go without a lock, and whatever needs one is refused.</summary>
    public bool IsDisabled { get; init; }

    /// <exception cref="HoldfastException"><c>lock.required</c>.</exception>
    public void RequireEnabled()
    {
        if (!IsDisabled)
            return;
        throw new HoldfastException(
            ErrorKind.Invalid,
            "lock.required",
            "This command cannot run with --no-lock, because a concurrent backup or prune could then lose data.",
            "Remove --no-lock. To wait for a locked vault, use --retry-lock."
        );
    }

    internal async Task<VaultLock> TakeAsync(
        Func<Task<VaultLock>> attempt,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        RequireEnabled();
        var started = time.GetTimestamp();
        for (var pause = FirstPause; ; pause = Min(pause * 2, LongestPause))
        {
            try
            {
                return await attempt();
            }
            catch (HoldfastException held) when (held.Code == "lock.held")
            {
                var left = RetryFor - time.GetElapsedTime(started);
                if (left <= TimeSpan.Zero)
                    throw;
                if (pause == FirstPause)
                    OnWait?.Invoke(held);

                // Without jitter, two processes that cron started together would keep refusing each other.
                await Task.Delay(Min(pause * (0.5 + Random.Shared.NextDouble()), left), time, cancellationToken);
            }
        }
    }

    private static TimeSpan Min(TimeSpan first, TimeSpan second) => first < second ? first : second;
}
