namespace Holdfast.Volumes;

public enum VolumeClientState
{
    /// <summary>I/O waits for a server.</summary>
    Connecting,
    Online,

    /// <summary>I/O fails with EIO. The client still tries to connect, unless its session is lost.</summary>
    Unavailable,
}

/// <param name="Reason">Why the client is not online.</param>
public sealed record VolumeClientStatus(VolumeClientState State, string? Reason);
