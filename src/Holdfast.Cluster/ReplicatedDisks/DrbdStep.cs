namespace Holdfast.Cluster.ReplicatedDisks;

/// <summary>An operation on the local DRBD device.</summary>
public enum DrbdStep
{
    Attach,

    /// <summary>Erases the generations of a detached copy. It stays consistent until a full resync begins.</summary>
    Forget,

    /// <summary>Like <see cref="Forget"/>, and marks the copy as inconsistent.</summary>
    Invalidate,
    Detach,
    Connect,

    /// <summary>Connects, and gives up this copy's own changes if both copies have some.</summary>
    ConnectDiscarding,
    Disconnect,

    /// <summary>Fails unless the connected peer agrees, or DRBD already knows it to be outdated.</summary>
    Promote,

    /// <summary>Promotes without the peer. DRBD starts a new data generation, which wins the next handshake.</summary>
    PromoteAlone,

    /// <summary>Like <see cref="PromoteAlone"/>, although DRBD calls the copy outdated or inconsistent.</summary>
    PromoteForced,

    /// <summary>Completes frozen writes without the peer.</summary>
    Resume,

    /// <summary>Detaches the device and thaws it, so that all further I/O fails.</summary>
    Abort,
    Demote,
    Down,
}
