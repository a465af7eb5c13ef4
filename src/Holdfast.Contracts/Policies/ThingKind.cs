using System.Text.Json.Serialization;

namespace Holdfast.Contracts.Policies;

/// <summary>What kind of thing is protected.</summary>
public enum ThingKind
{
    /// <summary>A folder with everything below it.</summary>
    [JsonStringEnumMemberName("tree")] Tree,

    /// <summary>A volume of one machine, by its mount path.</summary>
    [JsonStringEnumMemberName("volume")] Volume,

    /// <summary>A volume that follows a role.</summary>
    [JsonStringEnumMemberName("shared-volume")] SharedVolume,

    /// <summary>A block device or an image file, as an image: the disk of a virtual machine, or a volume that is no tree of files.</summary>
    [JsonStringEnumMemberName("image")] Image,

    /// <summary>A database server.</summary>
    [JsonStringEnumMemberName("database")] Database,

    /// <summary>A machine: every local volume of it.</summary>
    [JsonStringEnumMemberName("node")] Node,

    /// <summary>The cluster's manifest: its configuration, keys, nodes and volume map. Needs record format 2.</summary>
    [JsonStringEnumMemberName("cluster")] Cluster,

    /// <summary>A machine with its disk layout, so that it can be recovered to bare metal or started as a VM.</summary>
    [JsonStringEnumMemberName("machine")] Machine,
}
