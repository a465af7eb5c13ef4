using Holdfast.Management.Repository.Rows;

namespace Holdfast.Management.Coverage;

/// <summary>Points out the snapshots whose secrets no recovery key protects, and those that need an older key. Pure.</summary>
internal static class SealingNotices
{
    public static IEnumerable<string> Of(CoverageInput input)
    {
        var cluster = input.Topology.Cluster;
        var manifest = SnapshotMatcher.ManifestPath(cluster.Name, cluster.Id);
        var byVault = input.Series.Where(HasKeys).ToLookup(series => series.Vault);
        foreach (var vault in input.Vaults)
        {
            // The trash counts, because a snapshot in it can still be read.
            var all = byVault[vault.Location]
                .SelectMany(series => series.Snapshots, (series, one) => (series.Content.Facts.RecoveryKey, one.Time))
                .OrderByDescending(one => one.Time)
                .ToList();
            var unsealed = all.Count(one => one.RecoveryKey is null);
            if (unsealed > 0)
                yield return $"The password of vault {vault.Name} gives root access to the cluster: it has {Count(unsealed)} without a recovery key. "
                    + (
                        all[0].RecoveryKey is null
                            ? "Set one (holdfast recover key), and back up again."
                            : "Newer ones are sealed. Forget and prune the older ones when you no longer need them."
                    );
            var keys = all.Select(one => one.RecoveryKey).OfType<string>();
            foreach (var (key, count) in keys.Where(key => key != all[0].RecoveryKey).CountBy(key => key))
                yield return $"Keep the earlier recovery key {ControlCharacters.EscapeLine(key)}: vault {vault.Name} has {Count(count)} sealed to it.";
        }

        // Machine backups of earlier releases name only their node.
        bool HasKeys(SnapshotSeries series) =>
            series.Content.Paths.Contains(manifest)
            || (
                series.Content.Facts is { Machine: true } facts
                && (
                    facts.Cluster is null
                        ? cluster.Nodes.Any(node => node.Name == series.Content.Node)
                        : facts.Cluster == cluster.Id
                )
            );
    }

    private static string Count(int snapshots) =>
        Plural.Of(snapshots, "manifest or machine backup", "manifests or machine backups");
}
