using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Reliability.Tests.Programs;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Crypto;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Workers.Tests.Jobs;

[Tier(Tier.Integration), Area(Area.Backup)]
public sealed class WalJobMergeTests(WorkerFolder folder) : IClassFixture<WorkerFolder>
{
    [Fact]
    [Slow]
    public async Task A_WAL_job_merges_older_snapshots_and_completes_also_when_it_cannot()
    {
        await StoreAsync(1);
        await using var backend = new DirectoryBackend(folder.Vault);
        using var password = new VaultPassword("secret");
        await using var vault = await VaultRepository.OpenAsync(backend, password, default);
        var first = Assert.Single(await SnapshotFiles.ListAsync(vault, unreadable: null, default));
        for (var part = 0; part < 100; part++)
            await SnapshotFiles.SaveAsync(vault, first with { Time = first.Time.AddDays(-1) }, default);

        // An unreadable lock keeps out only exclusive ones.
        var damaged = folder.In("vault/locks/" + new string('a', 64));
        File.WriteAllBytes(damaged, new byte[100]);
        await StoreAsync(2);
        Assert.Equal(103, Directory.GetFiles(folder.In("vault/snapshots")).Length);

        File.Delete(damaged);
        await StoreAsync(3);
        Assert.Equal(4, Directory.GetFiles(folder.In("vault/snapshots")).Length);
    }

    private async Task StoreAsync(int number)
    {
        // With another spool, each run lists the vault.
        var (segment, spool) = (
            new WalSegment(number),
            Directory.CreateDirectory(folder.In($"spool{number}")).FullName
        );
        File.WriteAllBytes(Path.Combine(spool, segment.Name), segment.Content());
        var properties = folder.Properties(
            ("database", PropertyValue.Of("orders")),
            ("type", PropertyValue.Of("log")),
            ("spool", PropertyValue.Of(spool))
        );
        var assignment = new JobOfTest("wal", properties).Begin("a", 1).Assignment;
        var worker = new WorkerInProcess("database", assignment, name => new WorkerAnswer(name, Granted: true));
        var result = await worker.ResultAsync();
        Assert.True(result is { Completed: true, Snapshot: not null }, result.Reason);
    }
}
