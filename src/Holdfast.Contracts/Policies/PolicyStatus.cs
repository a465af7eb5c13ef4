namespace Holdfast.Contracts.Policies;

/// <summary>Whether a policy works. If several values apply, the first one is reported.</summary>
public enum PolicyStatus
{
    Suspended,

    /// <summary>One of its vaults is unreachable.</summary>
    Unreachable,

    /// <summary>The last run of one of its jobs failed, or a check found damage in one of its vaults.</summary>
    Failed,

    /// <summary>One of its jobs cannot start.</summary>
    Blocked,

    /// <summary>One of its jobs waits to retry a failed attempt.</summary>
    Retrying,

    /// <summary>One of its jobs is paused or disabled.</summary>
    Paused,

    /// <summary>One of its jobs missed its last run, or a backup is older than the stated or implied RPO.</summary>
    Missed,

    /// <summary>The last snapshot of one of its jobs lacks files.</summary>
    Incomplete,

    /// <summary>It names something that is not known now, such as a vault that was unregistered.</summary>
    Unknown,

    Active,
}
