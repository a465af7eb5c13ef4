using Holdfast.Contracts.DisasterRecovery;
using Holdfast.DisasterRecovery.Keys;
using Holdfast.Protection.Machines;
using Holdfast.Vault.Snapshots;

namespace Holdfast.DisasterRecovery.Nodes;

/// <summary>Finds and describes the machine backups of nodes, for any scenario.</summary>
internal static class MachineBackups
{
    /// <summary>Returns those of a node, newest first.</summary>
    public static IEnumerable<Snapshot> Of(IEnumerable<Snapshot> snapshots, string node) =>
        snapshots.Where(one => one.Facts.IsMachine && one.Facts.Node == node).OrderByDescending(one => one.Time);

    /// <summary>Selects the backup of a cluster's node. A predecessor's has another identity, and could not rejoin.</summary>
    public static async Task<SelectedSnapshot> SelectAsync(
        DisasterRecoveryContext context,
        string clusterId,
        string node,
        CancellationToken token
    )
    {
        var backups = Of(await context.SnapshotsAsync(token), node);
        var selector = context.SelectorForAny() with { Cluster = clusterId };
        List<Snapshot> candidates = [];
        foreach (var snapshot in backups)
        {
            // Earlier releases name the cluster only in the description. What is skipped anyway may be unreadable.
            var isKnown = snapshot.Facts.Cluster is not null || !selector.Accepts(snapshot);
            candidates.Add(
                isKnown ? snapshot : WithCluster(await MachineSnapshot.OpenAsync(context.Vault, snapshot, token))
            );
            if (selector.Accepts(candidates[^1]))
                break;
        }

        return selector.Select(candidates, $"machine {node}");
    }

    /// <param name="choice">An ID or ID prefix; null for the node's newest.</param>
    /// <exception cref="HoldfastException"><c>machine.*</c> or <c>snapshot.*</c>.</exception>
    public static async Task<(MachineSnapshot Machine, IReadOnlyList<string> Warnings)> FindAsync(
        DisasterRecoveryContext context,
        string node,
        string? choice,
        CancellationToken token
    )
    {
        var all = await context.SnapshotsAsync(token);
        if (choice is not (null or "latest"))
            return await OpenNamedAsync(context, node, SnapshotChoice.Parse(choice).FindById(all), token);

        // Without --cluster, backups from before the machine joined its only cluster, or after it left, count too.
        var cluster = await FindClusterAsync(context, node, token);
        var selected =
            context.ClusterChoice is null ? context.SelectorForAny().Select(Of(all, node), $"machine {node}")
            : cluster is null ? new(null, [])
            : await SelectAsync(context, cluster, node, token);
        if (selected.Snapshot is { } snapshot)
            return (await MachineSnapshot.OpenAsync(context.Vault, snapshot, token), selected.Warnings);

        var known = all.Where(one => one.Facts.IsMachine).Select(one => one.Facts.Node).Distinct().Order().ToList();
        throw new HoldfastException(
            ErrorKind.NotFound,
            "machine.not-found",
            string.Join(
                ' ',
                [
                    $"The vault has no {(selected.Warnings.Count > 0 ? "usable " : "")}machine backup of {node}{(context.ClusterChoice is { } name ? $" in cluster {name}" : "")}.",
                    .. selected.Warnings,
                ]
            ),
            selected.Warnings.Count > 0 ? "To use one of them anyway, name it with --snapshot ID."
                : known.Count > 0 ? $"It has machine backups of: {string.Join(", ", known)}."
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

    /// <summary>Opens the snapshot that a plan has fixed, with the node's secrets.</summary>
    /// <exception cref="HoldfastException"><c>recovery-key.*</c>.</exception>
    public static async Task<MachineSnapshot> UnsealAsync(
        DisasterRecoveryContext context,
        RecoverySnapshot planned,
        CancellationToken token
    ) => await SealedNodeState.UnsealAsync(await OpenAsync(context, planned, token), context.RecoveryKeys, token);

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

    /// <summary>What a runbook must say before a procedure that boots machine backups.</summary>
    public static IEnumerable<string> RunbookWarning(ClusterLayout layout, IReadOnlyList<Snapshot> snapshots)
    {
        if (layout.Nodes.Any(node => Of(snapshots, node.Name).Any()))
            yield break;
        yield return "**This needs machine backups, and the vault has none. See `holdfast recover cluster` below.**";
        yield return "";
    }

    private static Snapshot WithCluster(MachineSnapshot machine) =>
        machine.Snapshot with
        {
            Facts = machine.Snapshot.Facts with { Cluster = machine.Description.Node?.ClusterId ?? "none" },
        };

    private static bool IsChosen(DisasterRecoveryContext context, MachineNode? node) =>
        context.ClusterChoice is not { } choice || choice == node?.Cluster || choice == node?.ClusterId;

    private static async Task<(MachineSnapshot, IReadOnlyList<string>)> OpenNamedAsync(
        DisasterRecoveryContext context,
        string node,
        Snapshot snapshot,
        CancellationToken token
    )
    {
        var machine = await MachineSnapshot.OpenAsync(context.Vault, snapshot, token);
        if (snapshot.Facts.Node != node)
        {
            throw new HoldfastException(
                ErrorKind.Invalid,
                "machine.other-node",
                $"Snapshot {snapshot.ShortId} is of {snapshot.Facts.Node}, not of {node}.",
                "List the snapshots with 'holdfast snapshots'."
            );
        }

        var selector = context.SelectorForAny() with
        {
            Cluster = IsChosen(context, machine.Description.Node) ? null : context.ClusterChoice,
        };
        return (machine, selector.Named(WithCluster(machine), $"machine {node}").Warnings);
    }

    /// <summary>The ID of the only cluster that has such a node and matches the user's choice; null for none.</summary>
    private static async Task<string?> FindClusterAsync(
        DisasterRecoveryContext context,
        string node,
        CancellationToken token
    )
    {
        // Skipped backups count here, so that skipping them never leads to a node of another cluster.
        Dictionary<string, MachineNode> clusters = [];
        foreach (var snapshot in Of(await context.SnapshotsAsync(token), node))
        {
            if (snapshot.Facts.Cluster is { } id && clusters.ContainsKey(id))
                continue;
            try
            {
                if ((await MachineSnapshot.OpenAsync(context.Vault, snapshot, token)).Description.Node is { } found)
                    clusters.TryAdd(found.ClusterId, found);
            }
            catch (HoldfastException error)
                when (error.Kind != ErrorKind.Unavailable && !context.SelectorForAny().Accepts(snapshot))
            {
                // The trash is the way past an unreadable backup. The selector reports it as skipped.
            }
        }

        var chosen = clusters.Values.Where(one => IsChosen(context, one)).ToList();
        return chosen.Count <= 1
            ? chosen.FirstOrDefault()?.ClusterId
            : throw new HoldfastException(
                ErrorKind.Invalid,
                "machine.ambiguous",
                $"The vault has backups of a node {node} in several clusters: {string.Join(", ", chosen.Select(one => $"{one.Cluster} (ID {one.ClusterId})"))}.",
                "Choose one with --cluster or --snapshot."
            );
    }
}
