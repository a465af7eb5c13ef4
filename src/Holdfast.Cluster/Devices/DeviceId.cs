namespace Holdfast.Cluster.Devices;

/// <summary>What identifies a block device on every node, whatever path names it.</summary>
/// <param name="Wwid">The WWID of the disk that it is on; null if that has none.</param>
/// <param name="Part">The partitions and logical volumes from that disk to it, such as <c>/p1</c>; empty for the disk.</param>
/// <param name="Uuid">The UUID of its file system; null if it has none.</param>
public sealed record DeviceId(string? Wwid, string Part, string? Uuid)
{
    /// <summary>Returns why two owners cannot use the two devices, as a verb phrase; null if they can.</summary>
    /// <param name="other">The other device.</param>
    /// <param name="isReserved">Whether either owner reserves the whole disk against the other.</param>
    public string? ConflictWith(DeviceId other, bool isReserved)
    {
        var hasSameUuid = Uuid is not null && string.Equals(Uuid, other.Uuid, StringComparison.OrdinalIgnoreCase);
        if (Wwid is null || other.Wwid is null)
            return hasSameUuid ? $"has the same file system (UUID {Uuid}) as" : null;
        if (Wwid != other.Wwid)
            return null;

        // Hypervisors give the same WWID to local disks of different guests.
        if (Part == other.Part)
            return hasSameUuid || Uuid is null || other.Uuid is null ? "is the same device as" : null;
        if (Contains(other) || other.Contains(this))
            return "overlaps";
        return isReserved ? "is on the same disk, which 'fence: reservation' reserves as a whole, as" : null;
    }

    private bool Contains(DeviceId other) => other.Part.StartsWith($"{Part}/", StringComparison.Ordinal);
}
