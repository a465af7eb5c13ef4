namespace Holdfast.Cluster.ReplicatedDisks;

public enum ResyncPauseCause
{
    Requested,
    ConnectionLost,
    ReadError,
}

/// <summary>Keeps the current copy from connecting to the outdated one.</summary>
/// <param name="Until">The time of the next attempt; null if it waits for <c>disk resume</c>.</param>
/// <param name="Attempts">How many resyncs in a row have lost their connection.</param>
public sealed record ResyncPause(ResyncPauseCause Cause, DateTimeOffset? Until = null, int Attempts = 0);
