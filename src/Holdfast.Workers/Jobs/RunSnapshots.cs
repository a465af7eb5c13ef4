using System.Collections.Immutable;
using Holdfast.Cluster.Jobs;
using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Contracts.Jobs;
using Holdfast.Protection.Backups;
using Holdfast.Protection.VolumeSnapshots;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Workers.Jobs;

/// <summary>The snapshot of a run: each run has one, however many attempts it takes.</summary>
internal static class RunSnapshots
{
    /// <summary>What writes it: with the run's tags, its machine and the shared volumes there, and once the ledger has granted its name.</summary>
    /// <param name="assignment">The run.</param>
    /// <param name="talk">Where the name is claimed.</param>
    /// <param name="held">The shared volumes whose content it holds, and what else.</param>
    /// <param name="trees">The sources of a file backup, which explain a consistency below the minimum.</param>
    public static SnapshotRecorder RecorderTo(this WorkerAssignment assignment, WorkerTalk talk, IEnumerable<string> tags, (IReadOnlyList<string> Volumes, SnapshotRest Beside) held, HeldTrees? trees = null) => new()
    {
        Tags = [.. tags, ReservedTags.Run + assignment.Run], Claim = talk.ClaimAsync,
        Zone = assignment.FindZone(),
        Validate = facts => assignment.RequireConsistency(facts.Consistency, trees),
        Facts = facts => assignment.WithForks(assignment.WithOrigin(facts) with
        {
            Cluster = assignment.Cluster, Node = assignment.Node, Volumes = [.. facts.Volumes, .. held.Volumes], Rest = held.Beside, SharedVolumes = [.. assignment.Attached.Select(volume => volume.Id)],
            Devices = [.. assignment.Attached.Where(volume => held.Volumes.Contains(volume.Id)).Select(volume => (volume.Id, volume.Device))],
            FileSystems = [.. SnapshotData.FileSystemsOf(assignment, held.Volumes)],
            Disks = MountedDisks.Describe(assignment.Attached.Where(volume => held.Volumes.Contains(volume.Id))),
        }),
    };

    /// <summary>The result of a run whose snapshot an attempt before this one had written; null when there is none.</summary>
    /// <param name="assignment">The run.</param>
    /// <param name="snapshots">All of the vault.</param>
    public static WorkerMessage.Result? FindWritten(this WorkerAssignment assignment, IEnumerable<Snapshot> snapshots)
    {
        // By its lasting id: somebody may have tagged it since.
        if (assignment.Claimed is not { } claimed || snapshots.FirstOrDefault(snapshot => snapshot.Id == claimed || snapshot.LastingId == claimed) is not { } written) return null;
        var reason = $"snapshot {claimed[..8]} was written by an earlier attempt";
        return written.Facts.MissedSources is [var missed, ..]
            ? new(Completed: false, $"{reason} and has no data from {missed}; the job's log has the cause [backup.source-empty]", ErrorClass.Permanent, Snapshot: claimed)
            : written.Facts.IsIncomplete ? new(Completed: true, $"{reason} and lacks files that could not be read", Snapshot: claimed, Figures: ImmutableSortedDictionary<string, long>.Empty.Add(RunFigures.Incomplete, 1))
            : written.Facts.ChangedFiles is [_, ..] changed
                ? new(Completed: true, $"{reason}; {ChangedFilesText.Of(changed)}", Snapshot: claimed,
                    Figures: ImmutableSortedDictionary<string, long>.Empty.Add(BackupJob.KeptChangingFigure, 1))
            : new(Completed: true, reason, Snapshot: claimed);
    }
}
