using Holdfast.Cluster.Naming;

namespace Holdfast.Cluster.Devices;

/// <summary>The device that a disk resource uses: key <c>devices/{role}/{resource}</c> (ADR 102).</summary>
/// <param name="Role">The role, or its instance.</param>
/// <param name="Resource">The disk resource.</param>
/// <param name="Device">The resource's <c>device</c> setting.</param>
/// <param name="Id">What the owner found there.</param>
public sealed record DeviceClaim(RoleName Role, ResourceName Resource, string Device, DeviceId Id)
{
    /// <summary>Gets the version of this record's format.</summary>
    public int Version { get; init; } = 1;

    /// <summary>Returns <c>role/resource</c>.</summary>
    public string Unit() => $"{Role}/{Resource}";
}
