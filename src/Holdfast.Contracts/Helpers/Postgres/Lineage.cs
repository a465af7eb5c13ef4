namespace Holdfast.Contracts.Helpers.Postgres;

/// <summary>How a data directory relates to the primary.</summary>
public enum Lineage
{
    /// <summary>It can stream from the primary as it is.</summary>
    Follows,

    /// <summary>It can stream after a restart: the server's recovery target is not the primary's timeline.</summary>
    NeedsRestart,

    /// <summary>It has WAL that the primary's history lacks.</summary>
    Diverged,

    /// <summary>The primary no longer has the WAL that it needs next.</summary>
    WalRemoved,
}
