using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Protection.Machines;
using Holdfast.Vault.Snapshots;

namespace Holdfast.DisasterRecovery.Nodes;

/// <summary>Finds and describes the machine backups of nodes, for any scenario.</summary>
internal static class MachineBackups
{
    /// <summary>Returns those of a node outside the trash, newest first.</summary>
    public static IEnumerable<Snapshot> Of(IEnumerable<Snapshot> snapshots, string node) =>
        snapshots
            .Where(one => one.Facts.IsMachine && one.Facts.Node == node && one.DeleteAfter() is null)
            .OrderByDescending(one => one.Time);

    /// <param name="choice">An ID or ID prefix; null for the node's newest.</param>
    /// <exception cref="HoldfastException"><c>machine.*</c> or <c>snapshot.*</c>.</exception>
    public static async Task<MachineSnapshot> FindAsync(
        DisasterRecoveryContext context,
        string node,
        string? choice,
        CancellationToken token
    )
    {
        var all = await context.SnapshotsAsync(token);
        var candidates = Of(all, node).ToList();
        if (choice is not (null or "latest"))
        {
            var chosen = await MachineSnapshot.OpenAsync(
                context.Vault,
                SnapshotChoice.Parse(choice).Find(all, SnapshotFilter.All),
                token
            );
            return chosen.Snapshot.Facts.Node == node
                ? chosen
                : throw new HoldfastException(
                    ErrorKind.Invalid,
                    "machine.other-node",
                    $"Snapshot {chosen.Snapshot.ShortId} is of {chosen.Snapshot.Facts.Node}, not of {node}.",
                    "List the snapshots with 'holdfast snapshots'."
                );
        }

        List<MachineSnapshot> machines = [];
        foreach (var candidate in candidates)
        {
            var machine = await MachineSnapshot.OpenAsync(context.Vault, candidate, token);
            if (
                context.ClusterChoice is not { } cluster
                || cluster == machine.Description.Node?.Cluster
                || cluster == machine.Description.Node?.ClusterId
            )
                machines.Add(machine);
        }

        var clusters = machines
            .Select(one => one.Description.Node)
            .OfType<MachineNode>()
            .DistinctBy(one => one.ClusterId)
            .ToList();
        if (clusters.Count > 1)
        {
            throw new HoldfastException(
                ErrorKind.Invalid,
                "machine.ambiguous",
                $"The vault has backups of a node {node} in several clusters: {string.Join(", ", clusters.Select(one => $"{one.Cluster} (ID {one.ClusterId})"))}.",
                "Choose one with --cluster or --snapshot."
            );
        }

        var known = all.Where(one => one.Facts.IsMachine).Select(one => one.Facts.Node).Distinct().Order().ToList();
        return machines.FirstOrDefault()
            ?? throw new HoldfastException(
                ErrorKind.NotFound,
                "machine.not-found",
                $"The vault has no machine backup of {node}{(context.ClusterChoice is { } name ? $" in cluster {name}" : "")}.",
                known.Count > 0
                    ? $"It has machine backups of: {string.Join(", ", known)}."
                    : "Make them with 'holdfast backup --machine' or a policy."
            );
    }

    /// <summary>Opens the snapshot that a plan has fixed.</summary>
    public static async Task<MachineSnapshot> OpenAsync(
        DisasterRecoveryContext context,
        RecoverySnapshot planned,
        CancellationToken token
    ) =>
        await MachineSnapshot.OpenAsync(
            context.Vault,
            (await context.SnapshotsAsync(token)).FirstOrDefault(one =>
                Describe(one) is var found && (found.Id, found.Kind) == (planned.Id, planned.Kind)
            )
                ?? throw new HoldfastException(
                    ErrorKind.NotFound,
                    "snapshot.not-found",
                    $"The planned snapshot {planned.Id[..8]} is no longer in the vault."
                ),
            token
        );

    public static RecoverySnapshot Describe(Snapshot snapshot) =>
        new(
            snapshot.LastingId,
            snapshot.Facts.Node ?? snapshot.Hostname,
            snapshot.HasTag(ReservedTags.Repaired) ? "repaired machine" : "machine",
            snapshot.Hostname,
            snapshot.Time,
            snapshot.Facts.UsedBytes ?? 0
        );

    /// <summary>The blocker for a backup whose data is not all in the vault, or null.</summary>
    public static async Task<string?> FindDamageAsync(
        DisasterRecoveryContext context,
        Snapshot snapshot,
        CancellationToken token
    )
    {
        var (_, missing) = await (await context.BlobsAsync(token)).MeasureAsync(snapshot.Tree, token);
        return missing == 0
            ? null
            : $"Snapshot {snapshot.ShortId} refers to data that the vault lacks. Run 'holdfast vault check'.";
    }

    /// <summary>What a plan must say about the backup.</summary>
    public static IEnumerable<string> Warnings(Snapshot snapshot, MachineDescription machine)
    {
        if (snapshot.Facts.IsIncomplete || snapshot.HasTag(ReservedTags.Repaired))
            yield return $"Snapshot {snapshot.ShortId} is incomplete or repaired, so files are missing. Choose another with --snapshot.";
        if (snapshot.Facts.LiveVolumes.Count > 0)
            yield return $"Read live, so files that were being written may be inconsistent: {string.Join(", ", snapshot.Facts.LiveVolumes)}.";
        foreach (
            var mount in machine.Excluded.Where(mount => machine.MountsOfOtherDevices().Contains(mount.MountPoint))
        )
            yield return $"The machine backup does not contain {mount.MountPoint}: {mount.Reason}.";
        foreach (var device in machine.UnmountedDevices())
            yield return $"The original's {device.Path} ({device.FileSystem}) is not restored: it was not mounted.";
        if (machine.Node is { HasOnlyStore: true })
            yield return "This node has the only copy of the cluster store, so the configuration returns to the time of the snapshot.";
    }
}
