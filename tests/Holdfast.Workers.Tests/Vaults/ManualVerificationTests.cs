using Holdfast.Vault.Backends;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Crypto;
using Holdfast.Vault.Healing;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;
using Holdfast.Workers.Vaults;

namespace Holdfast.Workers.Tests.Vaults;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class ManualVerificationTests
{
    [Theory]
    [InlineData(3, "a", "/disk", true)]
    [InlineData(1, "a", "/disk", false)]
    [InlineData(3, "b", "/disk", false)]
    [InlineData(3, "a", "/other", false)]
    public async Task A_pass_clears_only_earlier_failures_of_its_source(int day, string host, string path, bool clears)
    {
        using var directory = new TempDirectory();
        using var password = new VaultPassword("secret");
        await using var backend = new DirectoryBackend(directory.Path);
        VaultInitOptions options = new() { KeyDerivation = new ScryptParameters(1024, 8, 1) };
        await using var vault = await VaultRepository.InitAsync(backend, password, options, default);
        var verification = new ManualVerification(vault, Assert.Fail, TimeProvider.System);
        await verification.RecordAsync(await SaveAsync(vault, 2, "a", "/disk"), passed: false, default);

        await verification.RecordAsync(await SaveAsync(vault, day, host, path), passed: true, default);

        Assert.Equal(clears, (await DamageRecords.LoadAsync(vault, default)).Damage.FailedTests.IsEmpty);
    }

    private static Task<Snapshot> SaveAsync(VaultRepository vault, int day, string host, string path) =>
        SnapshotFiles.SaveAsync(
            vault,
            new()
            {
                Time = DateTimeOffset.UnixEpoch.AddDays(day),
                Tree = BlobId.Of([]),
                Hostname = host,
                Paths = [path],
            },
            default
        );
}
