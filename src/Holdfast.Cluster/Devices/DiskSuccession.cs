using System.Collections.Immutable;
using Holdfast.Cluster.Naming;

namespace Holdfast.Cluster.Devices;

/// <summary>
/// Which device has a disk's current data, since an appliance has stood in for it. The devices that it replaced have
/// the same UUID (ADR 178).
/// </summary>
/// <param name="Device">As declared.</param>
public sealed record DiskSuccession(ResourceName Resource, string Device)
{
    public const int SinceFormat = 5;

    /// <summary>Gets whether an appliance serves the device, so that a failback may replace it.</summary>
    public bool IsStandIn { get; init; }

    /// <summary>Gets what its first mount found. Until then, it is null and no service has written to it.</summary>
    public DeviceId? Id { get; init; }

    /// <summary>Gets the devices with outdated data, oldest first.</summary>
    public ImmutableArray<RetiredDisk> Retired
    {
        get;
        init => field = value.IsDefault ? [] : value;
    } = [];

    public bool Equals(DiskSuccession? other) =>
        other is not null
        && (Resource, Device, IsStandIn, Id) == (other.Resource, other.Device, other.IsStandIn, other.Id)
        && Retired.SequenceEqual(other.Retired);

    public override int GetHashCode() => HashCode.Combine(Resource, Device);
}

/// <param name="Device">As it was declared.</param>
/// <param name="Id">What a node last found there; null if none has.</param>
public sealed record RetiredDisk(string Device, DeviceId? Id);
