namespace Holdfast.Contracts.Databases;

/// <summary>One member of a replicated database, as it last reported.</summary>
public sealed record DatabaseMember
{
    public required string Node { get; init; }

    public required DatabaseMemberState State { get; init; }

    /// <summary>Gets whether the report is out of date, so that the position is only the last known one.</summary>
    public required bool IsStale { get; init; }

    public required string DataDirectory { get; init; }

    public DateTimeOffset? ReportedAt { get; init; }

    /// <summary>Gets the server's version, such as 15.8.</summary>
    public string? Version { get; init; }

    public int? Timeline { get; init; }

    /// <summary>Gets the end of its flushed WAL, such as 0/3000148.</summary>
    public string? Lsn { get; init; }

    /// <summary>Gets whether it is a standby that streams from the primary.</summary>
    public bool IsStreaming { get; init; }

    /// <summary>Gets how much of the primary's WAL a standby has not flushed; null if unknown.</summary>
    public long? LagBytes { get; init; }

    /// <summary>Gets how much of the primary's WAL a standby has not replayed; null if unknown.</summary>
    public long? ReplayLagBytes { get; init; }

    public double? ReplayLagSeconds { get; init; }

    /// <summary>Gets whether it is recorded as holding every acknowledged commit.</summary>
    public bool IsSynchronous { get; init; }

    /// <summary>Gets whether it could be promoted automatically if the primary failed now.</summary>
    public bool CanTakeOver { get; init; }

    /// <summary>Gets why it would be a worse primary than the present one, such as a missing locale; null if it is fit.</summary>
    public string? Unfit { get; init; }

    /// <summary>Gets whether it is listed in <c>never-promote</c>.</summary>
    public bool NeverPromote { get; init; }

    /// <summary>Gets whether it is listed in <c>never-synchronous</c>.</summary>
    public bool NeverSynchronous { get; init; }

    /// <summary>Gets its <c>apply-delay</c>, such as 1h; null unless it is a delayed standby.</summary>
    public string? ApplyDelay { get; init; }

    /// <summary>Gets whether a delayed standby does not stream, because it first applies the WAL that it holds.</summary>
    public bool IsDelaying { get; init; }

    /// <summary>Gets the changed parameters that take effect at its next restart.</summary>
    public required IReadOnlyList<string> PendingRestart { get; init; }

    public string? Problem { get; init; }

    /// <summary>Gets the directories of WAL that it set aside when it rejoined, newest first.</summary>
    public required IReadOnlyList<DivergedWalInfo> DivergedWal { get; init; }
}

/// <summary>WAL that a former primary had beyond the point where the new timeline began.</summary>
public sealed record DivergedWalInfo(string Path, long Bytes, int Timeline, string Lsn, DateTimeOffset At);
