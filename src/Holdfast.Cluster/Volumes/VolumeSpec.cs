using Holdfast.Cluster.Naming;

namespace Holdfast.Cluster.Volumes;

/// <summary>Marks a role as a cluster shared volume. The role's owner is the attached node.</summary>
/// <param name="Resource">Its <c>shared-volume</c> resource.</param>
/// <param name="InMaintenance">Whether only the attached node mounts it. This is not part of its declaration.</param>
public sealed record VolumeSpec(ResourceName Resource, bool InMaintenance = false)
{
    public const string ResourceType = "shared-volume";
}
