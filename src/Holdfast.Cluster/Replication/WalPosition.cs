namespace Holdfast.Cluster.Replication;

/// <summary>An LSN on a timeline. Two LSNs are comparable only if their timelines share the history up to them.</summary>
public readonly record struct WalPosition(int Timeline, long Lsn)
{
    public override string ToString() => $"{Holdfast.Lsn.Of(Lsn)} on timeline {Timeline}";
}
