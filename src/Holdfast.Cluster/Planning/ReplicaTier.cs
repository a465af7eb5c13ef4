namespace Holdfast.Cluster.Planning;

/// <summary>The classes of candidates for a replicated role, best first.</summary>
internal enum ReplicaTier
{
    Lossless,

    /// <summary>Lossless, on a node that is paused, drained or no longer a possible owner.</summary>
    Leaving,

    /// <summary>Lossless, but it lacks something or its disk has stalled. It is still better than no primary.</summary>
    Unfit,
    Forced,
    Lossy,

    /// <summary>Otherwise a broken asynchronous primary would be retried forever.</summary>
    JustFailed,

    /// <summary>The primary, for a role that belongs on a standby.</summary>
    Primary,
}
