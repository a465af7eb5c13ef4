namespace Holdfast.Contracts.ReplicatedDisks;

/// <summary>Where one copy of a replicated disk is stored.</summary>
/// <param name="Device">A block device.</param>
/// <param name="Metadata">A blank device for DRBD's metadata. Only the copies of an adopted disk have one.</param>
/// <param name="Address">The node's IP address for replication. The default is its cluster address.</param>
public sealed record DiskLocation(string Node, string Device, string? Metadata = null, string? Address = null);

/// <param name="Copies">Two locations on different members.</param>
/// <param name="Adopt">Mirror the existing file system of the first location.</param>
/// <param name="FileSystem">The file system to create: ext4 (the default) or xfs.</param>
/// <param name="Port">The TCP port on both nodes. The default is the first free one from 7900.</param>
public sealed record DiskCreateRequest(
    string Name,
    IReadOnlyList<DiskLocation> Copies,
    bool Adopt = false,
    string? FileSystem = null,
    int? Port = null
);

/// <param name="Node">The node whose copy is given up.</param>
/// <param name="With">The new copy.</param>
public sealed record DiskReplaceRequest(string Node, DiskLocation With);

/// <param name="Node">The node of the copy.</param>
public sealed record DiskCopyRequest(string Node);

/// <param name="Every">A duration such as 30d, or never.</param>
public sealed record DiskScheduleRequest(string Every);

/// <param name="Rate">The most bytes per second, such as 500MiB, or default.</param>
public sealed record DiskRateRequest(string Rate);
