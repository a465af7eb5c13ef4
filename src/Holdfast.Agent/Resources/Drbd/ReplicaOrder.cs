using Holdfast.Cluster.ReplicatedDisks;

namespace Holdfast.Agent.Resources.Drbd;

/// <summary>A request to a node about its copy of a disk.</summary>
/// <param name="Adopt">Whether the device's file system becomes the disk's content.</param>
/// <param name="FileSystem">The file system to create as the disk's content.</param>
internal sealed record ReplicaOrder(DiskRecord Disk, bool Adopt = false, string? FileSystem = null)
{
    /// <summary>Gets whether both devices are all zeros, so that only what is written needs a resync.</summary>
    public bool AreZeroed { get; init; }

    /// <summary>Gets the copy that is given up. Its own devices may be used again without being erased.</summary>
    public DiskReplica? Replaces { get; init; }
}
