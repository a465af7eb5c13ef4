using System.Net;
using System.Text;
using Holdfast.Contracts;
using Holdfast.Contracts.Fleet;
using Holdfast.Contracts.Nodes;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Crypto;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Repairing;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;
using Holdfast.Vault.Trees;

namespace Holdfast.Fleet.Tests;

[Tier(Tier.Integration), Area(Area.Fleet), Slow]
public sealed class MaintenanceTests : FleetServerTest
{
    private const string WindowsMetadata = """
        "extended_attributes":[{"name":"ZONE","value":"AP8="}],"generic_attributes":{"windows.creation_time":{"LowDateTime":4294967295,"HighDateTime":31112345},"windows.file_attributes":8224,"windows.security_descriptor":"AQAUvBQ+/w=="}
        """;

    [Fact]
    public async Task A_flood_of_held_snapshots_is_removed_and_the_good_and_the_pinned_ones_stay()
    {
        await PutJobsAsync(Job("every 1d", ("last", "2")));
        var machine = await EnrollAsync();
        var first = await machine.BackUpAsync("first");
        Advance(days: 1);
        var second = await machine.BackUpAsync("second");
        await Admin.CallAsync(FleetApi.Run.At("pc"), default);
        await machine.StartRunAsync();
        List<string> flood = [];
        for (var number = 0; number < 8; number++)
            flood.Add(await machine.UploadSnapshotAsync($"forged {number}"));
        await machine.PollAsync();
        await using (var vault = await machine.OpenAsync(onDisk: true))
            await SnapshotPins.EnsureAsync(vault, new("pin", "recovery", Now, [flood[0]]), default);
        var bytes = (await StatusAsync()).VaultBytes;

        await PruneAsync();

        Assert.Equal([flood[7], flood[6], flood[0], second, first], await SnapshotsAsync());
        Assert.True((await StatusAsync()).VaultBytes < bytes);
        (await machine.ResticAsync("check", "--read-data", "--no-lock")).Succeeded();
    }

    [Fact]
    public async Task An_expired_snapshot_stays_for_its_undo_period_and_a_day_after_a_gap_in_the_clock()
    {
        var job = Job("every 1d", ("daily", "1"));
        await PutJobsAsync(job with { Retention = job.Retention with { Delay = null } });
        var machine = await EnrollAsync();
        var old = await machine.BackUpAsync("old");
        Advance(days: 1);
        var newest = await machine.BackUpAsync("new");

        await PruneAsync();
        await RequestPruneAsync(afterDays: 2);
        Assert.Equal([newest, old], await SnapshotsAsync());

        await RequestPruneAsync(afterDays: 30);
        Assert.Equal([newest, old], await SnapshotsAsync());

        await RequestPruneAsync(afterDays: 1);
        Assert.Equal([newest], await SnapshotsAsync());

        async Task RequestPruneAsync(int afterDays)
        {
            Advance(afterDays);
            await Admin.CallAsync(FleetApi.Prune.At("pc"), default);
            await Server.Maintenance.PruneAsync(default);
        }
    }

    [Fact]
    public async Task A_revoked_machine_keeps_all_its_snapshots()
    {
        await PutJobsAsync(Job("every 1d", ("daily", "1")));
        var machine = await EnrollAsync();
        await machine.BackUpAsync("good");
        Advance(days: 1);
        await machine.BackUpAsync("encrypted");
        await Admin.CallAsync(FleetApi.Revoke.At("pc"), default);

        await PruneAsync();

        Assert.Equal(2, (await SnapshotsAsync()).Length);
    }

    [Fact]
    public async Task A_forged_index_and_a_forged_pack_do_not_displace_good_data()
    {
        var machine = await EnrollAsync();
        var good = await machine.UploadSnapshotAsync("precious");

        // The forged pack has a damaged copy of the good blob and one that is needed, so a prune prefers it.
        await machine.UploadAsync("index", "not an index"u8.ToArray());
        var indexes = Directory.GetFiles($"{machine.VaultDirectory}/index");
        await using var vault = await machine.OpenAsync();
        Node[] files =
        [
            await TestMachine.FileAsync(vault, "a", "precious"),
            await TestMachine.FileAsync(vault, "b", "bait"),
        ];
        var forged = await TestMachine.SnapshotAsync(vault, (await new Tree(files).SaveAsync(vault, default)).Id);
        var copy = vault.Index.FindAll(BlobKind.Data, files[0].Content![0])[0];
        var pack = await vault.Backend.LoadAsync(new(VaultFileKind.Pack, copy.Pack.ToString()), default);
        pack[copy.Offset + 17] ^= 1;
        await machine.UploadAsync("data", pack);
        File.Delete($"{machine.VaultDirectory}/data/{copy.Pack.ToString()[..2]}/{copy.Pack}");
        Directory.GetFiles($"{machine.VaultDirectory}/index").Except(indexes).ToList().ForEach(File.Delete);
        var entries = vault.Index.All.Select(blob =>
            blob.Pack == copy.Pack ? blob with { Pack = BlobId.Of(pack) } : blob
        );
        await vault.SaveIndexAsync(entries.GroupBy(blob => blob.Pack).Select(blobs => blobs.ToList()), [], default);
        Assert.Equal("precious"u8.ToArray(), await DownloadAsync(good, "/file"));

        await PruneAsync();

        Assert.Equal("precious"u8.ToArray(), await DownloadAsync(good, "/file"));
        Assert.Equal("bait"u8.ToArray(), await DownloadAsync(forged, "/b"));
        (await machine.ResticAsync("check", "--read-data")).Succeeded();
    }

    [Fact]
    public async Task The_blobs_of_a_pack_with_a_damaged_header_are_salvaged_and_the_check_reports_lost_data()
    {
        var machine = await EnrollAsync();
        var snapshot = await machine.UploadSnapshotAsync("precious");
        foreach (var path in Packs(machine))
        {
            var pack = await File.ReadAllBytesAsync(path);
            pack[^5] ^= 1;
            File.Delete(path);
            await File.WriteAllBytesAsync(path, pack);
        }

        await PruneAsync();
        await Server.Maintenance.CheckAsync(default);
        Assert.Equal("precious"u8.ToArray(), await DownloadAsync(snapshot, "/file"));
        Assert.Empty((await StatusAsync()).Errors);

        File.Delete(Packs(machine)[0]);
        Advance(days: 7);
        await Server.Maintenance.CheckAsync(default);
        Assert.StartsWith("Check: ", Assert.Single((await StatusAsync()).Errors), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Fresh_locks_delay_a_prune_for_a_week_at_most()
    {
        var machine = await EnrollAsync();
        await machine.UploadSnapshotAsync("data");
        var record = Server.Services.Machines.Get("pc");

        for (byte week = 0; week < 2; week++)
        {
            Assert.Null(record.Record.Maintenance.Prune);
            Advance(days: 7);
            Assert.Equal(HttpStatusCode.OK, await machine.UploadAsync("locks", [week]));
            await Server.Maintenance.PruneAsync(default);
            Assert.Equal(week == 0, Directory.GetFiles($"{machine.VaultDirectory}/locks").Length > 0);
        }

        Assert.Equal(new(Now, null), record.Record.Maintenance.Prune);
    }

    [Fact]
    public async Task A_prune_waits_for_an_interrupted_backup_to_resume()
    {
        var machine = await EnrollAsync();
        await machine.UploadSnapshotAsync("data");
        await PutJobsAsync(Job());
        Advance(days: 7);
        await machine.ReportAsync(await machine.StartRunAsync(), 130, "");
        Advance(days: 2);

        await Server.Maintenance.PruneAsync(default);

        Assert.Null(Server.Services.Machines.Get("pc").Record.Maintenance.Prune);
        await PruneAsync();
    }

    [Fact]
    public async Task The_lock_of_a_server_that_crashed_in_a_prune_is_removed_before_the_next_run()
    {
        var machine = await EnrollAsync();
        await machine.UploadSnapshotAsync("data");
        await PutJobsAsync(Job());
        await using var vault = await machine.OpenAsync(onDisk: true);
        await using var left = await VaultLock.ExcludeAsync(vault, TimeProvider.System, default);
        Server.Services.Machines.Get("pc").UpdateMaintenance(record => record with { IsPruning = true });
        await RestartAsync();

        Assert.Empty((await machine.PollAsync())["run"]);
        await Server.Maintenance.PruneAsync(default);

        Assert.Empty(Directory.GetFiles($"{machine.VaultDirectory}/locks"));
        Assert.Single((await machine.PollAsync())["run"]);
    }

    [Fact]
    public async Task Copy_prune_and_repair_keep_Windows_metadata_byte_for_byte()
    {
        using var password = new VaultPassword("off-site");
        var (location, reference) = (Folder["offsite"], SealedPassword.NewReference());
        await (
            await VaultRepository.InitAsync(
                new DirectoryBackend(location),
                password,
                new() { KeyDerivation = new(1024, 8, 1) },
                default
            )
        ).DisposeAsync();
        await PutJobsAsync(Job() with { Copies = [new(location, reference)] });
        var machine = await EnrollAsync();
        var run = await machine.StartRunAsync();
        await using var vault = await machine.OpenAsync();
        var data = (await vault.SaveAsync(BlobKind.Data, "document"u8.ToArray(), default)).Id;
        var json =
            $$"""{"nodes":[{"name":"a.txt","type":"file","size":8,{{WindowsMetadata}},"content":["{{data}}"]}]}""";
        var tree = (await vault.SaveAsync(BlobKind.Tree, Encoding.UTF8.GetBytes(json), default)).Id;
        await Tree.Empty.SaveAsync(vault, default); // Unused, so that the prune rewrites the pack.
        var id = await TestMachine.SnapshotAsync(vault, tree);
        await machine.ReportAsync(run, 0, TestMachine.Summary(id));
        var (arrived, packs) = (Now, Packs(machine));

        await PruneAsync();
        await Server.Maintenance.CopyAsync(default);
        Assert.StartsWith("Off-site copy: ", (await StatusAsync()).Errors[0], StringComparison.Ordinal);
        Server.Services.Jobs.Accept(new([], new Dictionary<string, VaultLogin> { [reference] = new("", "off-site") }));
        Advance(days: 1);
        await Server.Maintenance.CopyAsync(default);

        Assert.Empty((await StatusAsync()).Errors);
        Assert.NotEqual(packs, Packs(machine));
        await using var offsite = await VaultRepository.OpenAsync(
            new DirectoryBackend($"{location}/fleet/pc"),
            password,
            default
        );
        var copy = Assert.Single(await SnapshotFiles.ListAsync(offsite, null, default));
        Assert.Equal((arrived, false), (copy.Time, copy.IsHeld()));
        Assert.Equal(json, await ReadTreeAsync(offsite, copy.Tree));
        await using var local = await machine.OpenAsync(onDisk: true);
        Assert.Equal(json, await ReadTreeAsync(local, tree));

        await local.Backend.RemoveAsync(
            new(VaultFileKind.Pack, local.Index.FindAll(BlobKind.Data, data)[0].Pack.ToString()),
            default
        );
        await using var held = await VaultLock.ExcludeAsync(local, TimeProvider.System, default);
        await new IndexRepair(local).RunAsync(await new IndexRepair(local).PlanAsync(false, default), held, default);
        var repaired = await new SnapshotRepair(local).RepairAsync(
            await SnapshotFiles.LoadAsync(local, id, default),
            false,
            default
        );
        await local.FlushAsync(default);
        Assert.NotEqual(tree, repaired!.Tree);
        Assert.Contains(WindowsMetadata, await ReadTreeAsync(local, repaired.Tree), StringComparison.Ordinal);
    }

    private static string[] Packs(TestMachine machine) =>
        Directory.GetFiles($"{machine.VaultDirectory}/data", "*", SearchOption.AllDirectories);

    private static async Task<string> ReadTreeAsync(VaultRepository vault, BlobId tree)
    {
        await vault.LoadIndexAsync(default);
        return Encoding.UTF8.GetString(await vault.LoadAsync(BlobKind.Tree, tree, default));
    }
}
