namespace Holdfast.Cluster.ReplicatedDisks;

/// <summary>How much of a device DRBD 8.4 takes for its metadata.</summary>
public static class DrbdLayout
{
    /// <summary>36 KiB, and a bit for each 4 KiB in whole blocks.</summary>
    public static long MetadataBytes(long deviceBytes) => (9 + ((deviceBytes + (1 << 27) - 1) >> 27)) * 4096;

    /// <summary>What is left for data if the metadata is at the device's end.</summary>
    public static long UsableBytes(long deviceBytes) => (deviceBytes & ~4095) - MetadataBytes(deviceBytes);
}
