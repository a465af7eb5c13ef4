using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Protection.Backups;
using Holdfast.Protection.FileBackups;
using Holdfast.Protection.Patterns;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Workers.Jobs;

/// <summary>Adds running VMs, the minimum consistency and the claim in the ledger to a job's file backup.</summary>
internal sealed class ClusterBackupParticipant(
    string host,
    WorkerAssignment assignment,
    VmBackups guests,
    WorkerTalk talk
) : IBackupParticipant
{
    public async Task<IReadOnlyDictionary<string, PreparedContent>> PrepareAsync(
        HeldSources sources,
        ParentSnapshots parents,
        CancellationToken cancellationToken
    )
    {
        var since = parents.Latest is { } parent ? $", since snapshot {parent.ShortId}" : "";
        talk.Log($"backing up {string.Join(", ", sources.Paths)}{since}");
        VmBackupScope scope = new(host, DirectoriesOf(sources), sources.Filter, sources.Machine is not null);
        await guests.RunAsync(scope, parents.ByPath.Values, cancellationToken);
        assignment.RequireReachable(sources.Trees!, sources.Filter, hasGuests: guests.Files.Count > 0);
        return guests.Files;
    }

    public SnapshotRecorder CreateRecorder(HeldSources sources, BackupResult result)
    {
        var volumes = sources.Machine is null
            ? HeldVolumes.OfTrees(assignment.Attached, DirectoriesOf(sources), sources.Filter)
            : ([], SnapshotRest.Node);
        var recorder = assignment.RecorderTo(talk, [], volumes, sources.Trees);
        return recorder with { Facts = facts => recorder.Facts(guests.Label(facts, result)) };
    }

    private static List<string> DirectoriesOf(HeldSources sources) => [.. sources.Paths.Select(PathParts.Clean)];
}
