using System.Diagnostics;
using Holdfast.Vault.Tests.Backends;

namespace Holdfast.Cli.Tests;

/// <summary>The commands that people use, on a vault in a bucket of an S3 server that nobody here wrote; restic reads it there too.</summary>
[Tier(Tier.Integration), Area(Area.Backup)]
public sealed class S3VaultTests(SwiftServer server) : IClassFixture<SwiftServer>, IDisposable
{
    private const string Password = "secret";

    private readonly TempDirectory _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [SwiftFact]
    [Slow]
    public async Task A_vault_lives_in_a_bucket_from_its_first_day_to_a_prune_and_restic_reads_it_there()
    {
        var vault = server.NewVault().ToString();
        Directory.CreateDirectory(_scratch["data"]);
        await File.WriteAllTextAsync(_scratch["data/old"], "gone later");
        await File.WriteAllBytesAsync(_scratch["data/large"], System.Security.Cryptography.RandomNumberGenerator.GetBytes(20 << 20)); // More than one pack.

        await SucceedAsync(vault, "vault", "init");
        await SucceedAsync(vault, "backup", _scratch["data"]);
        File.Delete(_scratch["data/old"]);
        await File.WriteAllTextAsync(_scratch["data/new"], "new");
        await SucceedAsync(vault, "backup", _scratch["data"]);
        await SucceedAsync(vault, "vault", "forget", "--keep-last", "1");
        await SucceedAsync(vault, "vault", "prune");
        await SucceedAsync(vault, "vault", "check", "--read-data");
        await SucceedAsync(vault, "restore", "latest", "--target", _scratch["ours"], "--verify");

        Restic(vault, "check", "--read-data", "--no-lock");
        Restic(vault, "restore", "latest", "--target", _scratch["theirs"], "--no-lock");

        foreach (var restored in (string[])[_scratch["ours"], _scratch["theirs"]])
        {
            Assert.Equal(["large", "new"], Directory.GetFiles(restored + _scratch["data"]).Select(file => Path.GetFileName(file)!).Order());
            Assert.Equal(await File.ReadAllBytesAsync(_scratch["data/large"]), await File.ReadAllBytesAsync(restored + _scratch["data/large"]));
        }
    }

    private async Task SucceedAsync(string vault, params string[] arguments)
    {
        var ran = await CommandLineRun.OfAsync(arguments, environment: name => name switch
        {
            "HOLDFAST_VAULT" => vault,
            "HOLDFAST_PASSWORD" => Password,
            "AWS_ACCESS_KEY_ID" => SwiftServer.KeyId,
            "AWS_SECRET_ACCESS_KEY" => SwiftServer.Secret,
            "XDG_CACHE_HOME" => _scratch["cache"],
            _ => null,
        });
        Assert.True(ran.Exit == 0, $"{string.Join(' ', arguments)}: {ran.Exit}\n{ran.Out}\n{ran.Error}");
    }

    private void Restic(string vault, params string[] arguments)
    {
        var start = new ProcessStartInfo("/usr/bin/restic", ["--no-cache", "-r", vault, .. arguments]);
        foreach (var (name, value) in new[] { ("RESTIC_PASSWORD", Password), ("AWS_ACCESS_KEY_ID", SwiftServer.KeyId), ("AWS_SECRET_ACCESS_KEY", SwiftServer.Secret), ("TMPDIR", _scratch.Path) }) start.Environment[name] = value;
        TestProcess.Run(start).Succeeded();
    }
}
