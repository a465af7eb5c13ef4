using System.Text.Json;
using Holdfast.Agent.Trust;
using Holdfast.Contracts.Client;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.DisasterRecovery.Keys;
using Holdfast.DisasterRecovery.Manifests;
using Holdfast.DisasterRecovery.Storage;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Crypto;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;

namespace Holdfast.DisasterRecovery.Tests;

[Tier(Tier.Quick), Area(Area.Disaster)]
public sealed class SealedManifestTests
{
    private static readonly ClusterLayout Layout = new("office", "c1", [], []);
    private readonly RecoveryKey _key = RecoveryKey.Generate();

    private SealedManifest Manifest =>
        SealedManifest.Seal(DateTimeOffset.UnixEpoch, Layout, new(new([7], null), [8]), null, _key);

    [Fact]
    public void A_reader_of_version_1_asks_for_a_newer_release()
    {
        var json = JsonSerializer.SerializeToUtf8Bytes(Manifest, DisasterDocumentJson.Default.SealedManifest);

        var error = Assert.Throws<JsonException>(() =>
            VersionedJson.Read(json, 1, DisasterDocumentJson.Default.ClusterManifest)
        );

        Assert.Equal("It has version 2, which needs a newer Holdfast.", error.Message);
    }

    [Fact]
    public void The_secrets_of_one_cluster_do_not_open_as_those_of_another()
    {
        var moved = Manifest with { Layout = Layout with { Id = "c2" } };

        Assert.Equal([8], Manifest.Open(new(_key)).Configuration);
        Assert.Equal("recovery-key.damaged", Assert.Throws<HoldfastException>(() => moved.Open(new(_key))).Code);
    }

    [Fact]
    [Slow]
    public async Task Without_the_key_a_stand_in_is_abandoned_once_a_manifest_has_dropped_it()
    {
        const string Url = "iscsi://192.0.2.50/iqn.2026-01.com.example:db/0";
        using var directory = new TempDirectory();
        using var password = new VaultPassword("secret");
        var options = new VaultInitOptions { KeyDerivation = new(1024, 8, 1) };
        var backend = new DirectoryBackend(directory["vault"]);
        await using var vault = await VaultRepository.InitAsync(backend, password, options, default);
        var (volume, time) = (new LayoutVolume("db", "data", "/dev/sdb", "/srv/db"), DateTimeOffset.UnixEpoch);
        var standIn = new StandIn("db", "", Url, Layout.Id, volume, null!, new("", "", "image", "", time, 0), 0);

        var unknown = await Assert.ThrowsAsync<HoldfastException>(() => IsAbandonedAfterAsync("/dev/sdb"));
        Assert.Equal("recovery-key.missing", unknown.Code);
        Assert.False(await IsAbandonedAfterAsync(Url));
        Assert.True(await IsAbandonedAfterAsync("/dev/sdc"));

        async Task<bool> IsAbandonedAfterAsync(string device)
        {
            var layout = Layout with { Volumes = [volume with { Device = device }] };
            var manifest = Manifest with { Created = time = time.AddHours(1), Layout = layout };
            var snapshot = await ManifestStore.WriteAsync(vault, manifest, "a", TimeProvider.System, default);
            await SnapshotFiles.SaveAsync(vault, snapshot, default);
            await vault.LoadIndexAsync(default);
            using var context = new DisasterRecoveryContext
            {
                Vault = vault,
                VaultLocation = directory["vault"],
                Time = TimeProvider.System,
                Say = _ => { },
                Warn = Assert.Fail,
            };
            return await StandInUse.IsAbandonedAsync(context, standIn, default);
        }
    }

    [Fact]
    public void A_certificate_is_carried_over_only_if_this_cluster_sealed_it_to_this_key()
    {
        var (pem, _) = ClientCertificate.Create("recovery", TimeSpan.FromDays(1), DateTimeOffset.UnixEpoch.AddDays(9));
        var certificate = SealedCertificate.Seal(pem, _key, [1]);
        var planted = certificate with { Envelope = _key.Seal([0], SealedCertificate.Name) };

        Assert.True(certificate.IsAuthentic(_key, [1]));
        Assert.False(planted.IsAuthentic(_key, [1]));
        Assert.False(certificate.IsAuthentic(_key, [2]));
        Assert.False(certificate.IsAuthentic(RecoveryKey.Generate(), [1]));
    }
}
