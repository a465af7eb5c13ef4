namespace Holdfast.Cluster.ReplicatedDisks;

/// <summary>DRBD's connection states, grouped by what they mean for a decision.</summary>
public enum DrbdLink
{
    StandAlone,
    Connecting,
    Connected,
    Verifying,
    SyncSource,
    SyncTarget,
}
