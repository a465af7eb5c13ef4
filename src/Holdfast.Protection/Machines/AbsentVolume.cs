using Holdfast.Protection.Coverage;
using Holdfast.Protection.Patterns;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Protection.Machines;

/// <summary>A volume of <c>/etc/fstab</c> or of the previous backup that is not mounted (ADR 143). Pure.</summary>
/// <param name="LastBackup">The newest machine backup that has its data.</param>
public sealed record AbsentVolume(string MountPoint, bool IsInFstab, Snapshot? LastBackup)
{
    /// <param name="fstab">The local mount points in <c>/etc/fstab</c>.</param>
    /// <param name="earlier">The earlier backups of this machine.</param>
    public static IEnumerable<AbsentVolume> Find(
        MachineDescription machine,
        IReadOnlyCollection<string> fstab,
        IEnumerable<Snapshot> earlier
    )
    {
        var backups = earlier.OrderBy(snapshot => snapshot.Time).ToList();
        var previous = backups is [.., var last] ? last.Paths.Concat(last.Facts.MissedSources) : [];
        string[] accountedFor =
        [
            MachineSnapshot.MetadataDirectory,
            .. machine.Volumes.Select(volume => volume.MountPoint),
            .. machine.Excluded.Select(mount => mount.MountPoint),
            .. machine.SharedDisks.Select(disk => PathParts.Clean(disk.MountPoint)),
        ];
        return from path in fstab.Concat(previous).Except(accountedFor).Order(StringComparer.Ordinal)
            let backup = backups.FindLast(one => one.Paths.Except(one.Facts.MissedSources).Contains(path))
            where backup is not null || fstab.Contains(path) // A missed source may also be a database's directory.
            select new AbsentVolume(path, fstab.Contains(path), backup);
    }

    /// <summary>Decides whether the backup fails. Mounts outside fstab, such as a container's, come and go.</summary>
    /// <param name="leftEmptyDirectory">Whether its mount point is an empty directory, which was not allowed.</param>
    public SourceFinding ToFinding(bool leftEmptyDirectory)
    {
        if (LastBackup is null)
            return new(MountPoint, $"is in {Fstab.Path}, but is not mounted and has no backup", IsMissed: false);
        var reason = $"is not mounted; the last snapshot with this volume is {LastBackup.ShortId}";
        var retire = IsInFstab ? $"its line in {Fstab.Path} and its mount point" : "its mount point";
        return new(MountPoint, reason, IsMissed: IsInFstab || leftEmptyDirectory)
        {
            Advice = $"Mount the volume. If it is gone on purpose, exclude it, or remove {retire}",
        };
    }
}
