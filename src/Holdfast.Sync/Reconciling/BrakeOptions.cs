namespace Holdfast.Sync.Reconciling;

/// <summary>When a sync holds its changes for confirmation. Emptied files count as deleted.</summary>
public sealed record BrakeOptions
{
    /// <summary>Gets whether the brake applies. False confirms every change in advance.</summary>
    public bool Enabled { get; init; } = true;

    /// <summary>Gets the most files that may be deleted at one endpoint. The default is 1,000.</summary>
    public long MaxDeletions { get; init; } = 1000;

    /// <summary>
    /// Gets the largest share of an endpoint's files that may be deleted (from 10 files on) or overwritten (from 100
    /// files on). The default is 50; 100 turns this limit off, and lets files return to earlier versions.
    /// </summary>
    public int MaxPercent { get; init; } = 50;

    /// <summary>
    /// Gets how many bytes of old files a mirror's destination is set to keep. If they fit, the files that a rebuilt
    /// web site replaces do not count. The default is 0.
    /// </summary>
    public long UndoSpace { get; init; }

    /// <summary>Gets how long a continuous sync counts applied changes against the limits. The default is 10 minutes.</summary>
    public TimeSpan Window { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>
    /// Gets how long a continuous sync waits for further deletions before it applies any, so that it judges a running
    /// <c>rm -r</c> as a whole. The default is 2 seconds. Steady deletions wait at most 15 times as long.
    /// </summary>
    public TimeSpan DeletionDelay { get; init; } = TimeSpan.FromSeconds(2);
}
