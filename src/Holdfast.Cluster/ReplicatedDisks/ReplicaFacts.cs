using Holdfast.Cluster.Naming;

namespace Holdfast.Cluster.ReplicatedDisks;

/// <summary>The input of <see cref="ReplicaRules"/>.</summary>
/// <param name="Drbd">Read after <paramref name="Disk"/>; null if the device is not configured.</param>
public sealed record ReplicaFacts(DiskRecord Disk, NodeName Node, DrbdState? Drbd, ReplicaIntent Intent)
{
    public DateTimeOffset Now { get; init; }

    public bool PeerOwnsRole { get; init; }

    /// <summary>Gets whether this agent detached the copy itself, while it was disconnected and up to date.</summary>
    public bool WasDetachedIntact { get; init; }

    /// <summary>Gets what the devices hold. See <see cref="ReplicaRules.NeedsEvidence"/>.</summary>
    public CopyEvidence? Evidence { get; init; }

    /// <summary>Gets whether a recovery may be replacing the file system.</summary>
    public bool IsRewriting { get; init; }

    /// <summary>Gets the cluster's record format.</summary>
    public int Format { get; init; }

    public DiskReplica Own => Disk.On(Node)!;

    public DiskReplica Peer => Disk.PeerOf(Node);
}
