namespace Holdfast.Vault.Snapshots;

/// <summary>The names of <see cref="SnapshotConsistency"/> in snapshots, JSON, YAML and output.</summary>
public static class ConsistencyNames
{
    public static string ToName(this SnapshotConsistency consistency) =>
        consistency switch
        {
            SnapshotConsistency.Live => "live",
            SnapshotConsistency.Crash => "crash",
            SnapshotConsistency.Application => "application",
            _ => "unknown",
        };

    /// <summary>Returns the level of that name, or null if no backup records it.</summary>
    public static SnapshotConsistency? Parse(string? name) =>
        name switch
        {
            "live" => SnapshotConsistency.Live,
            "crash" => SnapshotConsistency.Crash,
            "application" => SnapshotConsistency.Application,
            _ => null,
        };
}
