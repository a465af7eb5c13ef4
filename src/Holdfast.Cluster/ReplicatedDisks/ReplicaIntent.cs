namespace Holdfast.Cluster.ReplicatedDisks;

/// <summary>What a node wants of its copy.</summary>
public enum ReplicaIntent
{
    /// <summary>It should be secondary, but the role's processes may still wait for writes.</summary>
    Release,

    /// <summary>It should be secondary, and no process of the role can see the result of a write any more.</summary>
    Abandon,

    /// <summary>The node owns the role.</summary>
    Keep,

    /// <summary>The node owns the role, and its disk resource is starting.</summary>
    Promote,
}
