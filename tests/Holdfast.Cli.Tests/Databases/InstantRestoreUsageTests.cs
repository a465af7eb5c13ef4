using Holdfast.Protection.Databases;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Crypto;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;
using Holdfast.Vault.Trees;

namespace Holdfast.Cli.Tests.Databases;

[Tier(Tier.Integration), Area(Area.Instant)]
public sealed class InstantRestoreUsageTests : IDisposable
{
    private readonly TempDirectory _directory = new("holdfast-instant-");

    private string Target => Path.Join(_directory.Path, "target");

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData("--role db", "usage.option-alone")]
    [InlineData("--instant --disk /dev/sdb", "usage.option-alone")]
    [InlineData("--instant --role db --address 10.0.0.5/24", "usage.option-alone")]
    [InlineData("--instant --role db --foreground", "usage.option-conflict")]
    [InlineData("--instant --role db --dry-run", "usage.option-conflict")]
    [InlineData("--instant --role db --vault /srv/vault", "usage.password-missing")]
    [InlineData("--instant --role db --vault rest:http://me:secret@127.0.0.1:1/", "usage.password-in-url")]
    public async Task Options_that_a_role_cannot_follow_are_refused(string options, string code)
    {
        foreach (var command in new[] { "restore latest", "database restore orders" })
        {
            var ran = await CommandLineRun.OfAsync([.. command.Split(' '), "--target", Target, .. options.Split(' ')]);

            Assert.Contains($"[{code}]", ran.Error, StringComparison.Ordinal);
            Assert.DoesNotContain("secret", ran.Error, StringComparison.Ordinal);
        }
    }

    [RootFact]
    public async Task MariaDB_is_refused_and_nothing_is_written()
    {
        var location = Path.Join(_directory.Path, "vault");
        await SaveMariaDbSnapshotAsync(location);

        var ran = await CommandLineRun.OfAsync(
            ["database", "restore", "shop", "--target", Target, "--vault", location, "--instant", "--foreground"],
            environment: name => name == "HOLDFAST_PASSWORD" ? "secret" : null
        );

        Assert.Contains("[database.instant-unsupported]", ran.Error, StringComparison.Ordinal);
        Assert.False(Path.Exists(Target));
    }

    private static async Task SaveMariaDbSnapshotAsync(string location)
    {
        using var password = new VaultPassword("secret");
        await using var backend = VaultBackends.Open(VaultUrl.Parse(location), new());
        var options = new VaultInitOptions { KeyDerivation = new(1024, 8, 1) };
        await using var vault = await VaultRepository.InitAsync(backend, password, options, default);
        var tree = await Tree.Empty.SaveAsync(vault, default);
        await vault.FlushAsync(default);
        var facts = new DatabaseFacts
        {
            Engine = "mariadb",
            Id = "1",
            Name = "shop",
            Type = DatabaseBackupType.Full,
        };
        var snapshot = new Snapshot
        {
            Time = DateTimeOffset.UnixEpoch,
            Tree = tree.Id,
            Paths = ["/data"],
            Facts = new() { Unknown = facts.Format() },
        };
        await SnapshotFiles.SaveAsync(vault, snapshot, default);
    }
}
