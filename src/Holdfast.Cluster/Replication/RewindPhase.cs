namespace Holdfast.Cluster.Replication;

/// <summary>How far the rewind of a database has come.</summary>
public enum RewindPhase
{
    /// <summary>The primary has not answered yet. One of an older build never does.</summary>
    Requested,

    /// <summary>The primary serves clients while it backs up its WAL and restores a second copy.</summary>
    Restoring,

    /// <summary>The primary stops, to continue with the restored copy.</summary>
    Switching,
    Done,

    /// <summary>The database is unchanged.</summary>
    Failed,
}
