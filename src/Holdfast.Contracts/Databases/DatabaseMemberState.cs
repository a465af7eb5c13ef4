namespace Holdfast.Contracts.Databases;

/// <summary>What a member of a replicated database is doing.</summary>
public enum DatabaseMemberState
{
    Primary,
    Standby,
    Starting,
    Initializing,
    Cloning,
    Rewinding,
    Stopping,
    Stopped,
    Failed,

    /// <summary>Its node is down.</summary>
    Down,

    /// <summary>The answering node cannot reach the cluster store.</summary>
    Unknown,
}

public static class DatabaseMemberStates
{
    /// <summary>The state as it is written in JSON and in messages.</summary>
    public static string ToWord(this DatabaseMemberState state) => state.ToString().ToLowerInvariant();

    /// <summary>Whether the member's server answers queries.</summary>
    public static bool IsServing(this DatabaseMemberState state) =>
        state is DatabaseMemberState.Primary or DatabaseMemberState.Standby;
}
