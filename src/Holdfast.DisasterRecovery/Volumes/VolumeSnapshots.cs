using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Formatting;
using Holdfast.Protection.Databases;
using Holdfast.Vault.Snapshots;

namespace Holdfast.DisasterRecovery.Volumes;

/// <summary>Finds the snapshots that hold a whole volume.</summary>
internal static class VolumeSnapshots
{
    /// <summary>
    /// Whether a snapshot records that it holds the volume: by its ID if a job made it, or by its UUID if it is an image.
    /// A path proves nothing, because the mount point is an empty directory on the other nodes.
    /// </summary>
    public static bool Holds(Snapshot snapshot, LayoutVolume volume, string? uuid) =>
        DatabaseFacts.Of(snapshot) is null
        && snapshot.Facts.Volumes.Any(id => id == volume.Id || id.Equals(uuid, StringComparison.OrdinalIgnoreCase));

    /// <summary>The newest snapshot of a volume that lacks no data and is not in the trash.</summary>
    public static Snapshot? FindLatest(IEnumerable<Snapshot> snapshots, LayoutVolume volume, string? uuid) =>
        snapshots
            .Where(snapshot => Holds(snapshot, volume, uuid) && !LacksData(snapshot) && snapshot.DeleteAfter() is null)
            .MaxBy(snapshot => snapshot.Time);

    /// <summary>The warning, if any, that <see cref="FindLatest"/> has passed over newer snapshots.</summary>
    public static IEnumerable<string> SkipWarnings(
        IEnumerable<Snapshot> snapshots,
        LayoutVolume volume,
        string? uuid
    ) => SkipWarnings(snapshots.Where(snapshot => Holds(snapshot, volume, uuid)), volume.Id);

    /// <param name="snapshots">Those of one volume or machine.</param>
    public static IEnumerable<string> SkipWarnings(IEnumerable<Snapshot> snapshots, string item)
    {
        if (snapshots.Where(one => one.DeleteAfter() is null).MaxBy(one => one.Time) is { } newest && LacksData(newest))
            yield return $"The newest snapshot of {item}, {newest.ShortId} of {Phrases.Instant(newest.Time)}, is skipped because it is incomplete or was repaired.";
    }

    /// <summary>How to pass over a snapshot in a scenario that always takes the newest.</summary>
    public static string SkipHint(Snapshot snapshot) =>
        $"To use an older snapshot, move this one to the trash: 'holdfast vault forget {snapshot.ShortId} --delay 14d'.";

    public static bool LacksData(Snapshot snapshot) =>
        snapshot.Facts.IsIncomplete || snapshot.HasTag(ReservedTags.Repaired);
}
