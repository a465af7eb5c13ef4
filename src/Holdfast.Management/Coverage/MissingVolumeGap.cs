using Holdfast.Management.Repository.Rows;

namespace Holdfast.Management.Coverage;

/// <summary>Finds the volumes that a machine's backups have lost since the last complete one. Pure.</summary>
internal static class MissingVolumeGap
{
    /// <param name="backups">The snapshots that hold the machine.</param>
    /// <returns>The reason of the gap; null if there is none.</returns>
    public static string? Find(IEnumerable<(SnapshotContent Content, SeriesSnapshot Snapshot)> backups)
    {
        var ordered = backups.Where(one => one.Content.Facts.Machine).OrderBy(one => one.Snapshot.Time).ToList();
        if (ordered is not [.., ({ Facts.Incomplete: true } newest, _)])
            return null;

        // Another job may exclude other volumes.
        var (complete, snapshot) = ordered.FindLast(one =>
            one.Content.Host == newest.Host && !one.Content.Facts.Incomplete
        );
        return complete?.Paths.Except(newest.Paths).ToList() is [_, ..] missing
            ? $"Its newest backup lacks {string.Join(", ", missing)}. The last complete one is "
                + $"{snapshot.Id[..Math.Min(8, snapshot.Id.Length)]}. Mount or exclude each volume, then back up again."
            : null;
    }
}
