namespace Holdfast.Cluster.Replication;

/// <summary>A data directory whose server is not writable, with the end of its WAL.</summary>
public sealed record CopyState(DataCopy Copy, string SystemId, WalPosition Position);
