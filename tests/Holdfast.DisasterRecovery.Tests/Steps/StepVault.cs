using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Settings;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.DisasterRecovery.Manifests;
using Holdfast.Store.Backup;
using Holdfast.Store.Registry;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Crypto;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;

namespace Holdfast.DisasterRecovery.Tests.Steps;

/// <summary>A vault with the cluster's manifest, and a snapshot that stands for an image. No step reads the image.</summary>
public sealed class StepVault : IAsyncLifetime, IDisposable
{
    private readonly TempDirectory _directory = new();

    internal static ClusterLayout Layout { get; } =
        new(
            "office",
            "c1",
            [new("b", NodeKind.Member, true, "192.0.2.2", 7443), new("c", NodeKind.Member, true, "192.0.2.3", 7443)],
            []
        )
        {
            RecordFormat = RecoveryFork.SinceFormat,
        };

    internal string Location => _directory["vault"];

    internal VaultRepository Repository { get; private set; } = null!;

    internal Snapshot Manifest { get; private set; } = null!;

    internal Snapshot Image { get; private set; } = null!;

    public async Task InitializeAsync()
    {
        using var password = new VaultPassword("secret");
        var options = new VaultInitOptions { KeyDerivation = new(1024, 8, 1) };
        var keys = new ClusterKeys(new byte[32], CreateAuthority());
        var manifest = new ClusterManifest(DateTimeOffset.UnixEpoch, Layout, keys, CreateConfiguration(), null);
        var backend = new DirectoryBackend(Location);
        await using (var vault = await VaultRepository.InitAsync(backend, password, options, default))
        {
            var snapshot = await ManifestStore.WriteAsync(vault, manifest, "b", TimeProvider.System, default);
            await vault.FlushAsync(default);
            Manifest = await SnapshotFiles.SaveAsync(vault, snapshot, default);
            Image = await SnapshotFiles.SaveAsync(vault, snapshot with { Paths = ["/dev/sdb"] }, default);
        }

        Repository = await VaultRepository.OpenAsync(new DirectoryBackend(Location), password, default);
        await Repository.LoadIndexAsync(default);
    }

    public async Task DisposeAsync() => await Repository.DisposeAsync();

    public void Dispose() => _directory.Dispose();

    private static string CreateAuthority()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=office", key, HashAlgorithmName.SHA256);
        using var certificate = request.CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddDays(1));
        return certificate.ExportCertificatePem();
    }

    private static byte[] CreateConfiguration()
    {
        var settings = new ClusterSettings
        {
            Id = Layout.Id,
            Name = Layout.Name,
            Profile = "wan",
            Generation = 1,
        };
        var node = new NodeRecord
        {
            Name = new("b"),
            Kind = NodeKind.Member,
            Voter = true,
            Address = Layout.Nodes[0].Address,
            ApiPort = Layout.Nodes[0].ApiPort,
            Intent = NodeIntent.Active,
            CertificateFingerprint = "ab",
            Settings = new() { Power = "fence_ipmilan ip=192.0.2.7", Jobs = 3 },
        };
        var records = ImmutableSortedDictionary<string, ReadOnlyMemory<byte>>
            .Empty.Add(RegistryKeys.Settings, RegistryJson.Encode(settings, RegistryJson.Default.ClusterSettings))
            .Add("nodes/b", RegistryJson.Encode(node, RegistryJson.Default.NodeRecord));
        return BackupFile.Write(new(settings, default, "b", "s", 1, records));
    }
}
