using Holdfast.Sync.Model;

namespace Holdfast.Sync.Locking;

public enum LockState
{
    /// <summary>The file is open for writing.</summary>
    Open,

    /// <summary>The file is closed, and its change has not reached every endpoint yet.</summary>
    Syncing,
}

/// <summary>One endpoint's right to write to one path.</summary>
/// <param name="User">The writer's user at that endpoint, if known.</param>
/// <param name="Since">By that endpoint's clock. It decides nothing.</param>
public sealed record FileLock(
    string Endpoint,
    SyncPath Path,
    string? User,
    int? ProcessId,
    DateTimeOffset Since,
    LockState State
)
{
    /// <summary>Gets a random number that changes whenever the file is locked again.</summary>
    internal long Id { get; init; }
}
