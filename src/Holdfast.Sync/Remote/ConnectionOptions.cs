namespace Holdfast.Sync.Remote;

/// <summary>Settings for either side of a connection.</summary>
public sealed record ConnectionOptions
{
    /// <summary>Gets the other side's name in error messages.</summary>
    public string PeerName { get; init; } = "the other endpoint";

    /// <summary>
    /// Gets how long the connection may deliver no byte at all before it counts as lost. The default is 30 seconds.
    /// Each side sends heartbeats at a sixth of its own timeout, so use similar values on both.
    /// </summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>Gets how long a client waits for the server's greeting. The default is 30 seconds.</summary>
    public TimeSpan GreetingTimeout { get; init; } = TimeSpan.FromSeconds(30);

    public TimeProvider Time { get; init; } = TimeProvider.System;

    internal const int HeartbeatsPerTimeout = 6;

    internal TimeSpan HeartbeatInterval => Timeout / HeartbeatsPerTimeout;
}
