namespace Holdfast.Management.Coverage;

/// <summary>Where a vault or a path is stored, as far as that was observed.</summary>
internal sealed record StoragePlace
{
    public static StoragePlace Unknown { get; } = new() { IsKnown = false };

    public bool IsKnown { get; init; } = true;

    /// <summary>Gets the node whose loss would take it away.</summary>
    public string? Node { get; init; }

    /// <summary>Gets the only node that can open it now; null if every node can.</summary>
    public string? AccessNode { get; init; }

    /// <summary>Gets the role disks that it is on.</summary>
    public IReadOnlyList<string> Disks { get; init; } = [];

    /// <summary>Gets the local disk devices that it is on, as <c>NODE:DEVICE</c>; empty if they are unknown.</summary>
    public IReadOnlyList<string> Devices { get; init; } = [];

    /// <summary>Gets the name and addresses of the server that stores it.</summary>
    public IReadOnlyList<string> Server { get; init; } = [];

    /// <summary>Gets whether it is on a backup server outside the cluster.</summary>
    public bool IsBackupServer { get; init; }

    public bool? Immutable { get; init; }

    public bool? IsOffNode(IReadOnlyList<string> nodes, IReadOnlyList<StoragePlace> data) =>
        !IsKnown
            ? null
            : !(Node is not null && nodes.Contains(Node)) && !data.Any(place => place.Disks.Intersect(Disks).Any());

    public bool? IsOffStorage(IReadOnlyList<StoragePlace> data) =>
        data.Any(Overlaps) ? false
        : IsBackupServer || (Devices.Count > 0 && data.Count > 0 && data.All(place => place.Devices.Count > 0)) ? true
        : null;

    private bool Overlaps(StoragePlace other) =>
        Disks.Intersect(other.Disks).Any()
        || Devices.Intersect(other.Devices).Any()
        || Server.Intersect(other.Server).Any();
}
