namespace Holdfast.Cluster.Replication;

/// <summary>A WAL position. Two LSNs are comparable only if their timelines share the history up to them.</summary>
public readonly record struct WalPosition(int Timeline, long Lsn)
{
    /// <summary>Writes an LSN as PostgreSQL does, such as <c>0/3000148</c>.</summary>
    public static string Format(long lsn) => $"{(ulong)lsn >> 32:X}/{(uint)lsn:X}";

    public override string ToString() => $"{Format(Lsn)} on timeline {Timeline}";
}
