namespace Holdfast.Cluster.ReplicatedDisks;

/// <summary>What the cluster store knows about one copy of a replicated disk.</summary>
public enum ReplicaState
{
    /// <summary>Its device has failed or is not initialized. It is not used until it is replaced.</summary>
    Failed,

    /// <summary>It may lack acknowledged writes, and is overwritten from the current copy.</summary>
    Outdated,

    /// <summary>It was restarted while the disk was in use, and has not been compared with its peer since.</summary>
    Unconfirmed,

    /// <summary>It holds every acknowledged write, and may be promoted.</summary>
    Current,
}
