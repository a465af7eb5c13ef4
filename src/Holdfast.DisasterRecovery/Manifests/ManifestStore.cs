using System.Text.Json;
using Holdfast.Cluster.Naming;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Protection.Backups;
using Holdfast.Protection.Restores;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Chunking;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;
using Holdfast.Vault.Trees;

namespace Holdfast.DisasterRecovery.Manifests;

/// <summary>Finds, reads and writes manifests. Each is a snapshot of one file, whose path names the cluster.</summary>
internal static class ManifestStore
{
    private const string Root = "holdfast-cluster";
    private const string FileName = "manifest.json";

    public static string PathOf(ClusterLayout cluster) => $"/{Root}/{cluster.Name}/{cluster.Id}/{FileName}";

    /// <summary>Selects a manifest of the selector's cluster. A predecessor's serves only until it has its own.</summary>
    public static SelectedSnapshot Select(IEnumerable<Snapshot> snapshots, SnapshotSelector selector)
    {
        // The path names the cluster in the manifests of every release.
        var byCluster = (
            from snapshot in snapshots
            let owner = ClusterOf(snapshot)?.Id
            where owner is not null
            select snapshot with
            {
                Facts = snapshot.Facts with { Cluster = owner },
            }
        ).ToLookup(snapshot => snapshot.Facts.Cluster);
        var own = byCluster[selector.Cluster];
        var candidates = own.Any(selector.Accepts)
            ? own
            : own.Concat(selector.Predecessors.Keys.SelectMany(id => byCluster[id]));
        return selector.Select(candidates, "the cluster manifest");
    }

    /// <exception cref="HoldfastException">Code <c>manifest.unreadable</c>, or what the vault says.</exception>
    public static async Task<StoredManifest> ReadAsync(
        IBlobSource vault,
        Snapshot snapshot,
        CancellationToken cancellationToken
    )
    {
        var directory = Path.GetDirectoryName(snapshot.Paths[0])!;
        var treeId = await TreeRestore.FindAsync(vault, snapshot.Tree, directory, cancellationToken);
        using var content = new MemoryStream();
        foreach (var blob in (await Tree.LoadAsync(vault, treeId, cancellationToken)).Find(FileName)?.Content ?? [])
            content.Write(await vault.LoadAsync(BlobKind.Data, blob, cancellationToken));
        return Parse(content.ToArray(), $"snapshot {snapshot.ShortId}");
    }

    /// <summary>Whether a file is a manifest. A configuration backup is not one JSON document.</summary>
    public static bool IsManifest(byte[] file)
    {
        try
        {
            using var document = JsonDocument.Parse(file);
            return document.RootElement is { ValueKind: JsonValueKind.Object } root
                && root.TryGetProperty("layout", out _);
        }
        catch (JsonException)
        {
            return false;
        }
    }

    /// <exception cref="HoldfastException">Code <c>manifest.unreadable</c>.</exception>
    public static StoredManifest Parse(byte[] json, string source)
    {
        try
        {
            var types = DisasterDocumentJson.Default;
            StoredManifest manifest =
                VersionedJson.VersionOf(json) <= ClusterManifest.CurrentVersion
                    ? JsonSerializer.Deserialize(json, types.ClusterManifest)!
                    : VersionedJson.Read(json, SealedManifest.CurrentVersion, types.SealedManifest);

            // Any client of the vault can add a manifest, and these names become paths on the appliance.
            var names = manifest
                .Layout.Nodes.Select(node => node.Name)
                .Concat(manifest.Layout.Volumes.SelectMany(volume => new[] { volume.Role, volume.Resource }))
                .Append(manifest.Layout.Name);
            return names.All(EntityName.IsValid) ? manifest : throw new JsonException("It has an invalid name.");
        }
        catch (JsonException error)
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "manifest.unreadable",
                $"The cluster manifest in {source} cannot be read. {error.Message}",
                "Use the Holdfast version that wrote it, or forget that snapshot to use the previous one.",
                error
            );
        }
    }

    /// <summary>Stores a manifest's data and returns the snapshot, which the caller saves.</summary>
    public static async Task<Snapshot> WriteAsync(
        VaultRepository vault,
        StoredManifest manifest,
        string host,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        var path = PathOf(manifest.Layout);
        using var content = new MemoryStream(
            JsonSerializer.SerializeToUtf8Bytes(manifest, manifest.GetType(), DisasterDocumentJson.Default)
        );
        var result = await new TreeBackup(vault, vault, new Chunker(vault.Config.ChunkerPolynomial), time).RunAsync(
            content,
            path,
            new BackupRequest { Sources = [], Zone = TimeZoneInfo.Utc },
            cancellationToken
        );
        return NewSnapshot.Of(manifest.Created, result.Tree, null) with
        {
            Paths = [path],
            Hostname = host,
            Summary = result.Counts.ToSummary(manifest.Created, time.GetUtcNow()),
            Facts = new()
            {
                Type = SnapshotType.Full,
                Consistency = SnapshotConsistency.Application,
                Cluster = manifest.Layout.Id,
                RecoveryKey = (manifest as SealedManifest)?.RecoveryKey,
                UsedBytes = content.Length,
                DeltaBytes = result.Counts.AddedBytes,
            },
        };
    }

    public static HoldfastException NotFound(string? cluster) =>
        new(
            ErrorKind.NotFound,
            "manifest.not-found",
            $"The vault has no manifest of {(cluster is null ? "any cluster" : $"cluster {cluster}")}.",
            "Store one by running 'holdfast recover protect' on a node, or add a cluster item to a policy."
        );

    public static (string Name, string Id)? ClusterOf(Snapshot snapshot) =>
        snapshot.Paths is [var path] && path.Split('/') is ["", Root, var name, var id, FileName] ? (name, id) : null;
}
