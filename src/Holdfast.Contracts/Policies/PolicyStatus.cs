namespace Holdfast.Contracts.Policies;

/// <summary>Whether a policy works. If several values apply, the first one is reported.</summary>
public enum PolicyStatus
{
    Suspended,

    /// <summary>One of its vaults is unreachable.</summary>
    Unreachable,

    /// <summary>The last run of one of its jobs failed.</summary>
    Failed,

    /// <summary>One of its jobs cannot start.</summary>
    Blocked,

    /// <summary>One of its jobs waits to retry a failed attempt.</summary>
    Retrying,

    /// <summary>One of its jobs is paused or disabled.</summary>
    Paused,

    /// <summary>One of its jobs missed its last run.</summary>
    Missed,

    /// <summary>The last snapshot of one of its jobs lacks files.</summary>
    Incomplete,

    /// <summary>It names something that is not known now, such as a vault that was unregistered.</summary>
    Unknown,

    Active,
}
