namespace Holdfast.Contracts.Volumes;

/// <summary>A new cluster shared volume. The disk is never formatted.</summary>
/// <param name="Device">A disk with ext4 or XFS: UUID=… or a path under /dev.</param>
/// <param name="Path">The mount point on every member.</param>
/// <param name="Nodes">The nodes that can attach the disk. The default is every member.</param>
/// <param name="Fence">As for a disk: reservation, operator, power or lease.</param>
/// <param name="OwnerTimeout">How long I/O waits for an attached node, such as 5m.</param>
/// <param name="Port">The TCP port on the attached node. The default is the first free one from 7600.</param>
public sealed record VolumeCreateRequest(
    string Name,
    string Device,
    string Path,
    IReadOnlyList<string>? Nodes = null,
    string? Fence = null,
    string? OwnerTimeout = null,
    int? Port = null
);

/// <param name="Yaml">The volume's role, for <c>holdfast apply</c>.</param>
/// <param name="Created">False after a dry run.</param>
public sealed record VolumeCreation(string Name, string Yaml, bool Created);

/// <summary>What maintenance mode does.</summary>
/// <param name="AttachedNode">The only node that can use the volume then.</param>
/// <param name="Affected">The dependent roles that run on other nodes.</param>
public sealed record VolumeMaintenance(string Name, string AttachedNode, IReadOnlyList<AffectedRole> Affected);

/// <param name="Node">Where it runs now.</param>
/// <param name="MovesTo">Where it will run; null if it stops until maintenance ends.</param>
public sealed record AffectedRole(string Role, string Node, string? MovesTo);
