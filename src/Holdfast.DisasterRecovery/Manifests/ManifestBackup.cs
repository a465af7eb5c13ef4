using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Holdfast.Agent.Trust;
using Holdfast.Cluster.Access;
using Holdfast.Contracts;
using Holdfast.Contracts.Client;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Keys;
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

    private string Label => $"recovery-{vault.Config.Id[..8]}";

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
        var recoveryKey = await FindRecoveryKeyAsync(layout, cancellationToken);

        // The agent refuses both requests unless this is its recovery key.
        var getKeys = DisasterRecoveryApi.GetKeys.With("recoveryKey", recoveryKey?.Fingerprint);
        var keys = await agent.CallAsync(getKeys, cancellationToken);

        // Before the configuration is read, so that it contains the certificate's grant.
        var certificate =
            keys.Authorities is not null && recoveryKey is null
                ? await EnsureCertificateAsync(previous, cancellationToken)
                : null;
        var sealedCertificate =
            keys.Authorities is not null && recoveryKey is not null
                ? await EnsureCertificateAsync(previous, recoveryKey, keys.ClusterKey, cancellationToken)
                : null;
        var configuration = await agent.DownloadAsync(ClusterApi.Backup, cancellationToken);
        var keysAfter = await agent.CallAsync(getKeys, cancellationToken);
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
        layout = layout with { Volumes = volumes };
        StoredManifest manifest = recoveryKey is null
            ? new ClusterManifest(begun, layout, keys, configuration, certificate)
            : SealedManifest.Seal(begun, layout, new(keys, configuration), sealedCertificate, recoveryKey);
        return await ManifestStore.WriteAsync(
            vault,
            manifest,
            host ?? $"cluster-{layout.Name}",
            time,
            cancellationToken
        );
    }

    private async Task<StoredManifest?> ReadPreviousAsync(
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

    // An agent of an earlier release does not know the operation, and its cluster has no key.
    private async Task<RecoveryKey?> FindRecoveryKeyAsync(ClusterLayout layout, CancellationToken cancellationToken) =>
        layout.RecordFormat >= RecoveryKeyApi.SinceFormat
        && await agent.CallAsync(RecoveryKeyApi.Get, cancellationToken) is { PublicKey: { } pem }
            ? RecoveryKey.ParsePublic(pem, "The cluster's recovery key")
            : null;

    /// <summary>The private key exists only in the vault, so each manifest takes it over from the previous one.</summary>
    private async Task<string> EnsureCertificateAsync(StoredManifest? previous, CancellationToken cancellationToken) =>
        previous is ClusterManifest { ClientCertificate: { } known } && await IsUsableAsync(known, cancellationToken)
            ? known
            : await CreateCertificateAsync(Label, cancellationToken);

    /// <summary>An unsealed manifest's certificate is never taken over, because the vault's password reveals its key.</summary>
    private async Task<SealedCertificate> EnsureCertificateAsync(
        StoredManifest? previous,
        RecoveryKey key,
        byte[] clusterKey,
        CancellationToken cancellationToken
    )
    {
        if (
            previous is SealedManifest { Certificate: { } known }
            && known.IsAuthentic(key, clusterKey)
            && await IsUsableAsync(known.PublicPem, cancellationToken)
        )
            return known;
        var pem = await CreateCertificateAsync($"{Label}-sealed-{key.Fingerprint[..8]}", cancellationToken);
        return SealedCertificate.Seal(pem, key, clusterKey);
    }

    private async Task<bool> IsUsableAsync(string pem, CancellationToken cancellationToken)
    {
        using var certificate = X509Certificate2.CreateFromPem(pem);
        var subject = $"certificate:{certificate.GetCertHashString(HashAlgorithmName.SHA256)}";
        var grants = await agent.CallAsync(AccessApi.List, cancellationToken);
        return certificate.NotAfter - time.GetUtcNow() > RenewBefore
            && grants.Any(grant => grant.Subject == subject && grant.Level == AccessLevel.Admin);
    }

    private async Task<string> CreateCertificateAsync(string label, CancellationToken cancellationToken)
    {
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
        StoredManifest? previous,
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
