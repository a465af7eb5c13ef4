namespace Holdfast.Vault.Locks;

/// <summary>How an opened vault takes its locks. By default, it waits only for brief ones.</summary>
public sealed record LockPolicy
{
    public static LockPolicy Default { get; } = new();

    /// <summary>Gets how long to retry while another process holds a conflicting lock.</summary>
    public TimeSpan RetryFor { get; init; }

    /// <summary>Gets the callback for the start of a wait. It receives the conflict and the time limit.</summary>
    public Action<HoldfastException, TimeSpan>? OnWait { get; init; }

    /// <summary>Gets who takes the locks, if others can find out that it is gone.</summary>
    public LockParty? Party { get; init; }

    /// <summary>Gets the lease that gives a command its party. The vault's back end must have the same one.</summary>
    public NodeLease? Lease { get; init; }

    /// <summary>Gets how long one of the <see cref="ExclusiveTurns"/> goes on making changes.</summary>
    internal TimeSpan TurnLength { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>Gets how many files it changes in parallel.</summary>
    internal int ChangesAtOnce { get; init; } = 16;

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
}
