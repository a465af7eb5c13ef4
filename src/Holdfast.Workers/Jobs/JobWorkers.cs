using System.Collections.Immutable;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Jobs;

namespace Holdfast.Workers.Jobs;

/// <summary>The worker of each of the <see cref="JobKinds"/>. Only this program links vault code, so the list is here.</summary>
internal static class JobWorkers
{
    public static IReadOnlyList<IWorker> All(TimeProvider time) =>
        [
            new CommandWorker(time),
            new BackupWorker(time),
            new ImageWorker(time),
            new DatabaseWorker(time),
            new PruneWorker(time),
            new CheckWorker(time),
            new ProofWorker(time),
            new RestoreWorker(time),
            new CopyWorker(time),
            new RepairWorker(time),
            new ExportWorker(time),
            new SessionWorker(time),
            new ManifestWorker(time),
            new DisasterRecoveryWorker(time),
        ];

    public static IWorker? Find(string kind, TimeProvider time) =>
        All(time).FirstOrDefault(worker => worker.Kind.Name == kind);

    /// <summary>Returns the values that the kind's worker would refuse. The agent calls it as a <c>JobJudge</c>.</summary>
    public static IEnumerable<(string Property, string Message)> Validate(
        string kind,
        ImmutableSortedDictionary<string, PropertyValue> properties
    )
    {
        if (Find(kind, TimeProvider.System) is not { } worker)
            return [("run", $"this version has no worker for '{kind}'.")];

        var reader = new JobOptionsReader("", properties);
        worker.Validate(reader);
        return reader.ValueProblems;
    }
}
