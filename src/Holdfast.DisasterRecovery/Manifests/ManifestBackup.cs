using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Holdfast.Cluster.Access;
using Holdfast.Contracts;
using Holdfast.Contracts.Client;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Nodes;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;

namespace Holdfast.DisasterRecovery.Manifests;

/// <summary>Builds the manifest of the local cluster and stores it, for the command and for jobs.</summary>
/// <param name="vault">Locked, with its index loaded.</param>
internal sealed class ManifestBackup(NodeApiClient agent, VaultRepository vault, TimeProvider time, Action<string> warn)
{
    private static readonly TimeSpan CertificateLifetime = TimeSpan.FromDays(3650);
    private static readonly TimeSpan RenewBefore = TimeSpan.FromDays(3 * 365);

    /// <summary>Stores the manifest's data and returns the snapshot, which the caller saves.</summary>
    public async Task<Snapshot> RunAsync(
        IReadOnlyList<Snapshot> snapshots,
        string? host,
        CancellationToken cancellationToken
    )
    {
        var begun = time.GetUtcNow();
        var layout = await agent.CallAsync(DisasterRecoveryApi.GetLayout, cancellationToken);
        var previous = await ReadPreviousAsync(snapshots, layout, cancellationToken);
        var keys = await agent.CallAsync(DisasterRecoveryApi.GetKeys, cancellationToken);

        // Before the configuration is read, so that it contains the certificate's grant.
        var certificate = keys.Authorities is null ? null : await EnsureCertificateAsync(previous, cancellationToken);
        var configuration = await agent.DownloadAsync(ClusterApi.Backup, cancellationToken);
        var keysAfter = await agent.CallAsync(DisasterRecoveryApi.GetKeys, cancellationToken);
        if (!keys.ClusterKey.SequenceEqual(keysAfter.ClusterKey))
            throw new HoldfastException(
                ErrorKind.Unavailable,
                "manifest.key-changed",
                "The cluster key was rotated during the backup.",
                "Try again."
            );

        List<LayoutVolume> volumes = [];
        foreach (var volume in layout.Volumes)
            volumes.Add(volume with { Disk = await InspectAsync(volume, previous, cancellationToken) });
        var manifest = new ClusterManifest(begun, layout with { Volumes = volumes }, keys, configuration, certificate);
        return await ManifestStore.WriteAsync(
            vault,
            manifest,
            host ?? $"cluster-{layout.Name}",
            time,
            cancellationToken
        );
    }

    private async Task<ClusterManifest?> ReadPreviousAsync(
        IReadOnlyList<Snapshot> snapshots,
        ClusterLayout layout,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return ManifestStore.Select(snapshots, layout.SelectorAt(time.GetUtcNow())).Snapshot is { } snapshot
                ? await ManifestStore.ReadAsync(vault, snapshot, cancellationToken)
                : null;
        }
        catch (HoldfastException error) when (error.Kind != ErrorKind.Unavailable)
        {
            warn($"The previous manifest is not used. {error.Message}");
            return null;
        }
    }

    /// <summary>The private key exists only in the vault, so each manifest takes it over from the previous one.</summary>
    private async Task<string> EnsureCertificateAsync(ClusterManifest? previous, CancellationToken cancellationToken)
    {
        if (previous?.ClientCertificate is { } known)
        {
            using var certificate = X509Certificate2.CreateFromPem(known);
            var subject = $"certificate:{certificate.GetCertHashString(HashAlgorithmName.SHA256)}";
            var grants = await agent.CallAsync(AccessApi.List, cancellationToken);
            if (
                certificate.NotAfter - time.GetUtcNow() > RenewBefore
                && grants.Any(grant => grant.Subject == subject && grant.Level == AccessLevel.Admin)
            )
                return known;
        }

        var label = $"recovery-{vault.Config.Id[..8]}";
        var (pem, fingerprint) = ClientCertificate.Create(label, CertificateLifetime, time.GetUtcNow());
        await agent.CallAsync(
            AccessApi.Grant,
            new GrantRequest($"certificate:{fingerprint}", AccessLevel.Admin, label),
            cancellationToken
        );
        return pem;
    }

    /// <summary>A manifest that is taken after a volume was damaged must still say what the volume was.</summary>
    private async Task<DiskFacts?> InspectAsync(
        LayoutVolume volume,
        ClusterManifest? previous,
        CancellationToken cancellationToken
    )
    {
        var earlier = VolumeInspection.FindRecorded(volume, previous?.Layout);
        var (disk, problem) = await VolumeInspection.RunAsync(agent, volume, cancellationToken);
        if (disk is not null && (disk.Content is not null || earlier is null))
            return disk;

        problem ??= "it has no file system";
        warn(
            $"Volume {volume.Id} cannot be inspected: {problem}. {(earlier is null ? "The manifest lacks its size and UUID." : "The manifest keeps its earlier size and UUID.")}"
        );
        return earlier;
    }
}
