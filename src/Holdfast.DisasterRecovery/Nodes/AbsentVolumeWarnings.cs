using Holdfast.Contracts.Formatting;
using Holdfast.Protection.Machines;
using Holdfast.Vault.Snapshots;

namespace Holdfast.DisasterRecovery.Nodes;

/// <summary>Names the volumes that the planned machine backup or a newer one lacks, and where their data is.</summary>
internal static class AbsentVolumeWarnings
{
    public static async Task<List<string>> FindAsync(
        DisasterRecoveryContext context,
        MachineSnapshot machine,
        CancellationToken token
    )
    {
        var planned = machine.Snapshot;
        var backups = MachineBackups
            .Of(await context.SnapshotsAsync(token), planned.Facts.Node ?? planned.Hostname)
            .Where(one => one.Facts.Cluster is null || one.Facts.Cluster == planned.Facts.Cluster)
            .ToList();

        // Backups of earlier releases do not record an absent volume, so it is derived again.
        string[] fstab = [.. Fstab.LocalMountPoints(await machine.ReadTextAsync(Fstab.Path, token) ?? "")];
        var absent = AbsentVolume.Find(machine.Description, fstab, backups.Where(one => one.Time < planned.Time));
        List<string> warnings = [.. absent.Select(volume => Describe(planned, volume))];
        if (
            backups is [var newest, ..]
            && newest.Facts.MissedSources.Except(planned.Facts.MissedSources).ToList() is [_, ..] missed
        )
        {
            warnings.Add(
                $"The newest backup has no data from {string.Join(", ", missed)}. "
                    + $"To recover its more recent files without that data, add --snapshot {newest.ShortId} "
                    + "to 'holdfast recover node'."
            );
        }

        return warnings;
    }

    private static string Describe(Snapshot planned, AbsentVolume volume) =>
        $"Snapshot {planned.ShortId} lacks the volume {volume.MountPoint}, which was not mounted. "
        + (
            volume.LastBackup is { } last
                ? $"The last backup that has it is {last.ShortId}, from {Phrases.Instant(last.Time)}. Recover that "
                    + $"one, or afterwards run: holdfast restore {last.ShortId}:{volume.MountPoint} --target DIRECTORY"
                : "No earlier machine backup in this vault has it."
        );
}
