using System.Globalization;
using Holdfast.Protection.Backups;
using Holdfast.Protection.Scanning;

namespace Holdfast.Protection.VolumeSnapshots;

/// <summary>Tells which sources of a backup are of the same instant.</summary>
public static class SourceInstants
{
    /// <summary>Sets <see cref="BackupSource.Instant"/> for one of <see cref="HeldTrees.Sources"/>.</summary>
    public static BackupSource WithInstant(this HeldTrees held, BackupSource source) =>
        held.KindOf(source.Path) == SnapshotKind.None
            ? source
            : source with
            {
                Instant = held.IsOneInstant ? "all" : SnapshotOf(source),
            };

    // Each btrfs or LVM snapshot has a device number of its own.
    private static string? SnapshotOf(BackupSource source)
    {
        try
        {
            return FileStat.Of(LinuxPath.Of(source.ReadFrom)).Device.ToString(CultureInfo.InvariantCulture);
        }
        catch (LinuxError)
        {
            return null; // The walk reports the source.
        }
    }
}
