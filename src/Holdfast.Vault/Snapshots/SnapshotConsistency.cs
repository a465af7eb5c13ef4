namespace Holdfast.Vault.Snapshots;

/// <summary>How a snapshot's data relates in time. A later member is a stronger guarantee, so the values can be compared.</summary>
public enum SnapshotConsistency
{
    /// <summary>Nothing is recorded: restic or an earlier release made the snapshot.</summary>
    Unknown,

    /// <summary>The data was read while it could change.</summary>
    Live,

    /// <summary>The data is of one instant, as after a power cut.</summary>
    Crash,

    /// <summary>The application took part, through its backup API or by flushing and pausing its writes.</summary>
    Application,
}
