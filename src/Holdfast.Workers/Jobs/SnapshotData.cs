using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Protection.Databases;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Workers.Jobs;

/// <summary>Relates snapshots to the databases and file systems that the cluster has now (ADR 151). Pure.</summary>
internal static class SnapshotData
{
    /// <summary>Returns the file systems of the disks that a backup holds whole, or reads a part of.</summary>
    public static IEnumerable<(string Volume, string Uuid)> FileSystemsOf(
        WorkerAssignment job,
        IReadOnlyList<string> held
    ) =>
        from volume in job.Attached
        where held.Contains(volume.Id) || job.Disks.Any(disk => disk.Folder == volume.Folder)
        let uuid = job.DataIds?.GetValueOrDefault(volume.Id)
        where uuid is not null
        select (volume.Id, uuid);

    /// <summary>Returns the newest snapshot of the present data; null if there is none.</summary>
    /// <param name="snapshots">The oldest first.</param>
    public static Snapshot? FindNewest(WorkerAssignment job, IReadOnlyList<Snapshot> snapshots, SnapshotFilter filter)
    {
        var latest = new LatestSnapshot(snapshots, filter);
        return latest.Select(OfPresentData(job, latest.Candidates, filter)).Snapshot;
    }

    private static IEnumerable<Snapshot> OfPresentData(
        WorkerAssignment job,
        IEnumerable<Snapshot> newestFirst,
        SnapshotFilter filter
    )
    {
        // A snapshot without IDs is of the same data as the next one of its host.
        HashSet<string> replacedHosts = [];
        foreach (var snapshot in newestFirst)
        {
            var hasIds = snapshot.Facts.FileSystems.Count > 0 || DatabaseFacts.Of(snapshot) is not null;
            if (filter.Owner is not null && IsReplaced(job, snapshot))
                replacedHosts.Add(snapshot.Hostname);
            else if (hasIds || !replacedHosts.Contains(snapshot.Hostname))
                yield return snapshot;
        }
    }

    private static bool IsReplaced(WorkerAssignment job, Snapshot snapshot)
    {
        var data = DatabaseFacts.Of(snapshot) is { } database
            ? snapshot.Facts.FileSystems.Append((database.Name, database.Id))
            : snapshot.Facts.FileSystems;
        return snapshot.Facts.Cluster is not null && data.Any(IsOther);

        bool IsOther((string Name, string Id) saved) =>
            job.DataIds?.GetValueOrDefault(saved.Name) is { } id && id != saved.Id;
    }
}
