namespace Holdfast.Model.Presence;

/// <summary>The log that follows a database's newest base backup in a vault.</summary>
/// <param name="Base">The time of that base backup.</param>
/// <param name="Until">The time of the newest log snapshot that the vault should have.</param>
public sealed record ExpectedLog(string Host, DateTimeOffset Base, DateTimeOffset? Until)
{
    /// <summary>Gets why the latest commits cannot be restored. The next base backup ends it.</summary>
    public LogGap? Gap { get; init; }

    /// <summary>Gets the log that the vault once had. It stays lost after the next base backup.</summary>
    public LogLoss? Loss { get; init; }
}

/// <param name="Since">When it was noticed.</param>
/// <param name="RestorableUntil">A time that a recovery is sure to reach.</param>
public sealed record LogGap(DateTimeOffset Since, DateTimeOffset RestorableUntil, string Reason);

/// <summary>Some of the log between a base backup and a later log snapshot is gone.</summary>
/// <param name="Since">When it was noticed.</param>
public sealed record LogLoss(DateTimeOffset Since, DateTimeOffset Base, DateTimeOffset Until);
