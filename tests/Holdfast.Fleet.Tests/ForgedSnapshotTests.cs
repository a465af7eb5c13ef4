using System.Text;
using Holdfast.Contracts;
using Holdfast.Contracts.Fleet;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Fleet.Tests;

[Tier(Tier.Integration), Area(Area.Fleet), Slow]
public sealed class ForgedSnapshotTests : FleetServerTest
{
    [Fact]
    public async Task A_prune_names_the_snapshots_that_stop_it_and_runs_when_they_are_forgotten()
    {
        var machine = await EnrollAsync();
        var good = await machine.UploadSnapshotAsync("data");
        await using var vault = await machine.OpenAsync();
        await machine.UploadAsync("snapshots", [1]);
        string[] forged = [TestMachine.NameOf([1]), await TestMachine.SnapshotAsync(vault, BlobId.Of([2]))];

        var error = await FailToPruneAsync();
        await Server.Maintenance.CheckAsync(default);
        await SnapshotPins.EnsureAsync(vault, new("pin", "the machine", Now, forged), default);
        foreach (var id in forged)
        {
            Assert.Contains(id[..8], error, StringComparison.Ordinal);
            await Admin.CallAsync(FleetApi.Forget.At("pc", id[..8]), default);
        }

        Advance(days: 0.1);
        await Server.Maintenance.PruneAsync(default);
        await Server.Maintenance.CheckAsync(default);

        Assert.DoesNotContain(good[..8], error, StringComparison.Ordinal);
        Assert.Empty((await StatusAsync()).Errors);
        Assert.Equal([good], await SnapshotsAsync());
    }

    [Fact]
    public async Task Neither_a_pinned_snapshot_nor_latest_is_forgotten()
    {
        await PutJobsAsync(Job());
        var machine = await EnrollAsync();
        var snapshot = await machine.BackUpAsync("data");
        await using var vault = await machine.OpenAsync(onDisk: true);
        await SnapshotPins.EnsureAsync(vault, new("pin", "recovery", Now, [snapshot]), default);

        await RefusedAsync("fleet.invalid", () => Admin.CallAsync(FleetApi.Forget.At("pc", "latest"), default));
        await RefusedAsync("snapshot.in-use", () => Admin.CallAsync(FleetApi.Forget.At("pc", snapshot), default));
    }

    [Fact]
    public async Task A_blob_above_the_limit_is_neither_read_nor_lost()
    {
        MaxBlobBytes = 1 << 20;
        await RestartAsync();
        var machine = await EnrollAsync();
        var json = Encoding.UTF8.GetBytes($$"""{"nodes":[{{new string(' ', MaxBlobBytes)}}]}""");
        var snapshot = "";

        // Twice, so that the prune wants to verify both packs.
        for (var copy = 0; copy < 2; copy++)
        {
            await using var vault = await machine.OpenAsync();
            snapshot = await TestMachine.SnapshotAsync(vault, (await vault.SaveAsync(BlobKind.Tree, json, default)).Id);
        }

        await RefusedAsync("blob.damaged", () => Admin.CallAsync(FleetApi.ListFiles.At("pc", snapshot), default));
        Assert.Contains("max-blob-size", await FailToPruneAsync(), StringComparison.Ordinal);
        (await machine.ResticAsync("ls", snapshot)).Succeeded();

        MaxBlobBytes *= 2;
        await RestartAsync();
        await PruneAsync();
        (await machine.ResticAsync("check", "--read-data")).Succeeded();
    }

    [Fact]
    public async Task A_check_does_not_read_a_blob_above_the_limit_and_a_prune_removes_an_unused_one()
    {
        MaxBlobBytes = 1 << 20;
        await RestartAsync();
        var machine = await EnrollAsync();
        await using var vault = await machine.OpenAsync();
        await vault.SaveAsync(BlobKind.Data, new byte[MaxBlobBytes + 1], default);
        await Admin.CallAsync(FleetApi.Forget.At("pc", await TestMachine.SnapshotAsync(vault, BlobId.Of([]))), default);

        Advance(days: 8);
        await Server.Maintenance.CheckAsync(default);
        Assert.Contains("max-blob-size", Assert.Single((await StatusAsync()).Errors), StringComparison.Ordinal);
        await PruneAsync();

        Assert.Empty(await vault.Backend.ListAsync(VaultFileKind.Pack, default).ToListAsync());
    }

    [Fact]
    public async Task A_small_file_that_expands_enormously_is_not_decompressed()
    {
        await using var vault = await (await EnrollAsync()).OpenAsync();

        await SnapshotFiles.SaveAsync(
            vault,
            new()
            {
                Time = Now,
                Tree = BlobId.Of([]),
                Paths = [new string('a', 500_000)],
            },
            default
        );

        Assert.Contains("cannot be decompressed", await FailToPruneAsync(), StringComparison.Ordinal);
    }

    private async Task<string> FailToPruneAsync()
    {
        Advance(days: 8);
        await Server.Maintenance.PruneAsync(default);
        return Assert.Single((await StatusAsync()).VaultErrors!);
    }
}
