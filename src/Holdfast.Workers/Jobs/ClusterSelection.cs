using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Workers.Jobs;

/// <summary>Keeps retention and verification to the snapshots of the job's own cluster. Pure.</summary>
internal static class ClusterSelection
{
    /// <summary>Selects as a recovery does. Null if the job applies to all clusters.</summary>
    public static SnapshotSelector? ForReading(WorkerAssignment job, IEnumerable<Snapshot> all)
    {
        // A one-time job stands for a command that an administrator has previewed.
        if (job.Cluster is null || job.Properties.ContainsKey("remove-after"))
            return null;
        var selector = new SnapshotSelector(job.Due)
        {
            Cluster = job.Cluster,
            Predecessors = (job.Predecessors ?? []).ToDictionary(one => one.Id, one => one.Until),
        };

        // A cluster without backups in the vault, such as an appliance, maintains it for others.
        return job.Properties.ContainsKey("policy") || job.HasBackupJob || all.Any(IsOwnBackup) ? selector : null;

        bool IsOwnBackup(Snapshot one) =>
            one.Facts is { Cluster: not null, IsSafetyCopy: false } && !selector.IsOfOtherCluster(one);
    }

    /// <summary>Whether a declared job covers other clusters, because its own has no backup in the vault.</summary>
    public static bool CoversOtherClusters(WorkerAssignment job, IReadOnlyList<Snapshot> all) =>
        job.Cluster is not null
        && !job.Properties.ContainsKey("remove-after")
        && ForReading(job, all) is null
        && all.Any(one => one.Facts.Cluster is { } cluster && cluster != job.Cluster);

    /// <summary>Also leaves out a predecessor that went on after the restore, as after a trial.</summary>
    public static SnapshotSelector? ForRemoval(WorkerAssignment job, IReadOnlyList<Snapshot> all)
    {
        if (ForReading(job, all) is not { } selector)
            return null;
        var others = all.Where(selector.IsOfOtherCluster).Select(one => one.Facts.Cluster).ToHashSet();
        return selector with
        {
            Predecessors = selector.Predecessors.Where(one => !others.Contains(one.Key)).ToDictionary(),
        };
    }
}
