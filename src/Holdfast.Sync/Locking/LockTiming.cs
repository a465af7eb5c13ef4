namespace Holdfast.Sync.Locking;

/// <summary>The time limits of the lock protocol. Only tests use other values.</summary>
internal sealed record LockTiming
{
    public TimeSpan PingInterval { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>Gets how long an open waits for the coordinator before it is allowed.</summary>
    public TimeSpan AnswerTimeout { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>Gets how long locks outlive the connection to their holder.</summary>
    public TimeSpan Expiry { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>Gets how long a refused open may take to fail. A writer that stays longer was there before.</summary>
    public TimeSpan RefusalTimeout { get; init; } = TimeSpan.FromSeconds(1);
}
