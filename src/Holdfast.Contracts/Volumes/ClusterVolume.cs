namespace Holdfast.Contracts.Volumes;

/// <summary>A disk that one node has attached and every member can read and write.</summary>
public sealed record ClusterVolume
{
    public required string Name { get; init; }

    /// <summary>Gets its name in backup policies and snapshots.</summary>
    public required string Id { get; init; }

    /// <summary>Gets the mount point on every member.</summary>
    public required string Path { get; init; }

    public required string Device { get; init; }

    /// <summary>Gets the TCP port on the attached node.</summary>
    public required int Port { get; init; }

    /// <summary>Gets how long I/O waits for an attached node before it fails.</summary>
    public required double OwnerTimeoutSeconds { get; init; }

    public required VolumeState State { get; init; }

    /// <summary>Gets whether only the attached node can use it.</summary>
    public required bool InMaintenance { get; init; }

    /// <summary>Gets the node that serves it; null while none does.</summary>
    public required string? AttachedNode { get; init; }

    /// <summary>Gets its state on each member.</summary>
    public required IReadOnlyList<VolumeMount> Mounts { get; init; }

    public required IReadOnlyList<VolumeDependent> Dependents { get; init; }

    /// <summary>Gets why it is degraded or unavailable, as sentences.</summary>
    public required IReadOnlyList<string> Problems { get; init; }
}

public sealed record ClusterVolumeList(IReadOnlyList<ClusterVolume> Volumes);

/// <summary>A shared volume on one member.</summary>
/// <param name="Reason">Why it is not mounted there; empty if it is.</param>
public sealed record VolumeMount(string Node, VolumeMountState State, string Reason);

/// <summary>A role that lists the volume in <c>shared-volumes</c>.</summary>
/// <param name="Nodes">Where it runs.</param>
public sealed record VolumeDependent(string Role, IReadOnlyList<string> Nodes);

public enum VolumeState
{
    Online,

    /// <summary>A member that should have it mounted has not.</summary>
    Degraded,
    Maintenance,

    /// <summary>No node has it attached, so I/O waits.</summary>
    Unavailable,
    Stopped,
}

public enum VolumeMountState
{
    /// <summary>Mounted, and this node has the disk.</summary>
    Attached,

    /// <summary>Mounted through the attached node.</summary>
    Online,

    /// <summary>Being mounted or unmounted, or it has failed.</summary>
    Pending,
    Maintenance,

    /// <summary>Not mounted, and not expected to be.</summary>
    Offline,
}
