using Holdfast.Vault.Blobs;
using Holdfast.Vault.Snapshots;

namespace Holdfast.DisasterRecovery.Manifests;

/// <summary>Selects the manifests that one recovery uses, and collects what its plan must say about them.</summary>
internal sealed class ManifestCatalog(IBlobSource vault, Func<CancellationToken, Task<IReadOnlyList<Snapshot>>> list)
{
    private readonly List<string> _warnings = [];

    /// <summary>Gets the warnings about the manifests that were skipped so far.</summary>
    public IEnumerable<string> Warnings => _warnings.Distinct();

    /// <summary>The ID of the only cluster that matches. A cluster that another has replaced does not count.</summary>
    /// <param name="choice">A name or ID; null for any cluster.</param>
    /// <returns>Null if the vault has no such manifest.</returns>
    /// <exception cref="HoldfastException">Codes <c>manifest.*</c>.</exception>
    public async Task<string?> FindClusterAsync(string? choice, DateTimeOffset now, CancellationToken cancellationToken)
    {
        // Ineligible manifests count here, so that skipping them never leads a recovery to another cluster.
        var chains = (
            from snapshot in await list(cancellationToken)
            let owner = ManifestStore.ClusterOf(snapshot)
            where owner is { } known && (choice is null || choice == known.Name || choice == known.Id)
            group snapshot by owner!.Value
        ).ToList();
        if (chains.Count <= 1)
            return chains.FirstOrDefault()?.Key.Id;

        var current = chains.ToList();
        foreach (var chain in chains)
        {
            foreach (var former in await ReadPredecessorsAsync(chain, now, cancellationToken))
                current.RemoveAll(other => other.Key.Id == former.Id && other.All(one => one.Time <= former.Until));
        }

        return current is [var only]
            ? only.Key.Id
            : throw new HoldfastException(
                ErrorKind.Invalid,
                "manifest.ambiguous",
                $"The vault has manifests of several clusters: {string.Join(", ", chains.Select(one => $"{one.Key.Name} (ID {one.Key.Id})"))}.",
                "Choose one with --cluster NAME or --cluster ID."
            );
    }

    /// <summary>The newest eligible manifest of the selector's cluster, or else of a predecessor.</summary>
    public async Task<Snapshot?> SelectAsync(SnapshotSelector selector, CancellationToken cancellationToken)
    {
        var selected = ManifestStore.Select(await list(cancellationToken), selector);
        _warnings.AddRange(selected.Warnings);
        return selected.Snapshot;
    }

    /// <summary>The error for a cluster without an eligible manifest, with the reasons.</summary>
    public HoldfastException NotFound(string? cluster) =>
        _warnings.Count == 0
            ? ManifestStore.NotFound(cluster)
            : new(
                ErrorKind.NotFound,
                "manifest.not-found",
                $"The vault has no usable manifest of {(cluster is null ? "any cluster" : $"cluster {cluster}")}. {string.Join(' ', Warnings)}",
                "Remove that cause, or store a new manifest by running 'holdfast recover protect' on a node."
            );

    private async Task<IReadOnlyList<Cluster.Settings.ClusterPredecessor>> ReadPredecessorsAsync(
        IEnumerable<Snapshot> chain,
        DateTimeOffset now,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return new SnapshotSelector(now).Select(chain, "").Snapshot is { } newest
                ? (await ManifestStore.ReadAsync(vault, newest, cancellationToken)).Layout.Predecessors
                : [];
        }
        catch (HoldfastException error) when (error.Kind != ErrorKind.Unavailable)
        {
            return []; // The choice stays ambiguous, and the user can name a cluster whose manifest is readable.
        }
    }
}
