namespace Holdfast.Cluster.Leases;

/// <summary>A node's answer to a failsafe request. The numbers are sent over the network; never reuse one.</summary>
public enum PromiseAnswer
{
    /// <summary>No answer arrived in time.</summary>
    None = 0,

    /// <summary>The request is granted.</summary>
    Granted = 1,

    /// <summary>The node reaches the store, so a failover is possible and is the better choice.</summary>
    StoreAvailable = 2,

    /// <summary>The node sent a takeover that may still commit (leases rule 22).</summary>
    TakeoverPending = 3,

    /// <summary>The agent cannot know what its predecessor sent, or has no lease (leases rule 23).</summary>
    Restarted = 4,

    /// <summary>The node knows other members or incarnations than the asking node (leases rule 24).</summary>
    RosterDiffers = 5,

    /// <summary>A promise to the holder of the lease may still be running (leases rule 25).</summary>
    PromiseRunning = 6,

    /// <summary>The store has ended the asking incarnation, so it can never resume (leases rule 26).</summary>
    Ended = 7,
}
