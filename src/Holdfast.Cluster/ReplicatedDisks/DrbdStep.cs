namespace Holdfast.Cluster.ReplicatedDisks;

/// <summary>An operation on the local DRBD device.</summary>
public enum DrbdStep
{
    Attach,
    Connect,

    /// <summary>Connects, and gives up this copy's own changes if both copies have some.</summary>
    ConnectDiscarding,
    Disconnect,

    /// <summary>Fails unless the connected peer agrees, or DRBD already knows it to be outdated.</summary>
    Promote,

    /// <summary>Promotes without the peer. DRBD starts a new data generation, which wins the next handshake.</summary>
    PromoteAlone,

    /// <summary>Completes frozen writes without the peer.</summary>
    Resume,

    /// <summary>Detaches the device and thaws it, so that all further I/O fails.</summary>
    Abort,
    Demote,
    Down,
}
