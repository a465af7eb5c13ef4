using Holdfast.Agent.Resources.VirtualMachines;
using Holdfast.Agent.Resources.VirtualMachines.Backups;
using Holdfast.Cluster.Jobs;
using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Linux.Qemu;
using Holdfast.Vault.Snapshots;
using static Holdfast.Cli.Tests.VirtualMachines.BackedUpGuest;

namespace Holdfast.Cli.Tests.VirtualMachines;

[Tier(Tier.Integration), Area(Area.Volumes)]
public sealed class VmBackupTests : IAsyncLifetime, IAsyncDisposable
{
    private const int Block = 64 << 10;
    private const string Done = """{"return": 1}""";

    private BackedUpGuest Guest { get; } = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public ValueTask DisposeAsync() => Guest.DisposeAsync();

    Task IAsyncLifetime.DisposeAsync() => DisposeAsync().AsTask();

    [Fact]
    public async Task All_disks_are_restored_in_their_formats_as_they_were_at_one_instant()
    {
        await Guest.CreateAsync(("a.raw", "9437696"), ("b.qcow2", "8389120"));
        Run("qemu-img", "create", "-f", "raw", Guest["base.raw"], "8M");
        Run("qemu-io", "-f", "raw", "-c", "write -P 9 4M 64k", Guest["base.raw"]);
        Run("qemu-img", "rebase", "-u", "-b", Guest["base.raw"], "-F", "raw", Guest.Disks[1]);
        await Guest.StartAsync();
        await WriteAllAsync("write -P 1 1M 1M");
        await Guest.IoAsync(1, "write -P 3 8M 512");

        var backup = await Guest.BackUpAsync(afterCapture: () => WriteAllAsync("write -P 2 1M 2M"));

        var disks = await Guest.RestoreAsync(backup);
        Assert.All(disks, disk => Holds(disk, "-P 0 0 1M", "-P 1 1M 1M", "-P 0 2M 1M"));
        Holds(disks[1], "-P 9 4M 64k", "-P 3 8M 512");
        Assert.Equal(9437696, new FileInfo(disks[0]).Length);
        Assert.DoesNotContain("backing", Run("qemu-img", "info", disks[1]), StringComparison.Ordinal);
        Run("qemu-io", "-c", "write 6M 1M", disks[1]);
        Run("qemu-img", "check", disks[1]);
        Assert.Equal(SnapshotConsistency.Crash, Assert.Single(await Guest.SnapshotsAsync()).Facts.Consistency);
        await Guest.WaitForCleanUpAsync();
    }

    [Fact, Slow]
    public async Task Restic_restores_the_disks_and_export_converts_the_chosen_one()
    {
        await Guest.CreateAsync(("a.raw", "8M"), ("large.qcow2", "300G"));
        await Guest.StartAsync();
        await WriteAllAsync("write -P 1 1M 64k");
        await Guest.IoAsync(1, "write -P 4 299G 2M");
        Assert.True((await Guest.BackUpAsync()).Completed);
        await Guest.IoAsync(1, "write -P 5 100G 4k");
        Assert.Equal(1 << 20, BytesRead(await Guest.BackUpAsync()));

        await Guest.ResticAsync("check", "--read-data");
        await Guest.ResticAsync("restore", "latest", "--target", Guest["restic"]);
        var unchosen = await Guest.HoldfastAsync("export", "latest", "--format", "raw", "--target", Guest["none.raw"]);
        string[] exports = [Guest["export.raw"], Guest["export.qcow2"]];
        foreach (var (disk, file) in Guest.Disks.Zip(exports))
        {
            var format = DiskImage.FromName(file).Format;
            var ran = await Guest.HoldfastAsync("export", $"latest:{disk}", "--format", format, "--target", file);
            Assert.True(ran.Exit == 0, ran.Error);
        }

        Assert.Contains("[vm-backup.choose-disk]", unchosen.Error, StringComparison.Ordinal);
        await Guest.StopAsync(isClean: true);
        Run("qemu-img", "check", Guest["restic"] + Guest.Disks[1]);
        foreach (var (disk, export) in Guest.Disks.Zip(exports))
        {
            Run("qemu-img", "compare", disk, Guest["restic"] + disk);
            Run("qemu-img", "compare", disk, export);
        }
    }

    [Theory, Slow]
    [InlineData(DiskBus.Sata)]
    [InlineData(DiskBus.Scsi)]
    [InlineData(DiskBus.Nvme)]
    public async Task Every_bus_is_captured(DiskBus bus)
    {
        await Guest.CreateAsync(("a.raw", "8M"));
        await Guest.StartAsync(bus);
        await WriteAllAsync("write -P 1 1M 1M");

        var backup = await Guest.BackUpAsync(afterCapture: () => WriteAllAsync("write -P 2 1M 1M"));

        Holds((await Guest.RestoreAsync(backup))[0], "-P 1 1M 1M");
        await Guest.WaitForCleanUpAsync();
    }

    [Fact]
    public async Task Each_job_reads_only_its_changes_and_an_interrupted_backup_loses_none()
    {
        await StartWithDataAsync();
        await Guest.BackUpAsync();
        await WriteAllAsync("write -P 2 1M 64k");
        await Guest.BackUpAsync(job: "offsite");
        await WriteAllAsync("write -z 2M 64k");

        var interrupted = await Guest.BackUpAsync(afterCapture: async () =>
        {
            await WriteAllAsync("write -P 3 7M 64k");
            (await Guest.Backups.SuspendAsync(Guest.Files, Guest.Token)).Dispose();
        });
        var (nightly, offsite) = (await Guest.BackUpAsync(), await Guest.BackUpAsync(job: "offsite"));

        Assert.Equal((false, ErrorClass.Transient), (interrupted.Completed, interrupted.Error));
        Assert.Contains("is being migrated", interrupted.Reason, StringComparison.Ordinal);
        Assert.Equal((2 * 3 * Block, 2 * 2 * Block), (BytesRead(nightly), BytesRead(offsite)));
        foreach (var disk in (await Guest.RestoreAsync(nightly)).Concat(await Guest.RestoreAsync(offsite)))
            Holds(disk, "-P 2 1M 64k", "-P 0 2M 64k", "-P 1 3M 2M", "-P 3 7M 64k");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Slow]
    public async Task A_bitmap_in_qcow2_survives_only_a_clean_stop(bool isClean)
    {
        await StartWithDataAsync();
        await Guest.BackUpAsync();
        await Guest.WaitForCleanUpAsync();
        await WriteAllAsync("write -P 2 1M 64k");
        await WriteAllAsync("flush");
        await Guest.StopAsync(isClean);
        await Guest.StartAsync();

        var backup = await Guest.BackUpAsync();

        Assert.Equal(isClean, BytesRead(backup) < 8 << 20);
        Assert.All(await Guest.RestoreAsync(backup), disk => Holds(disk, "-P 2 1M 64k", "-P 1 2M 3M"));
    }

    [Fact]
    public async Task A_stopped_guest_is_read_anew_although_its_file_has_the_times_of_the_capture()
    {
        await Guest.CreateAsync(("a.raw", "8M"));
        await Guest.StartAsync();
        Assert.True((await Guest.BackUpAsync(afterCapture: () => WriteAllAsync("write -P 2 1M 64k"))).Completed);
        await Guest.StopAsync(isClean: true);

        var stopped = await Guest.BackUpAsync();

        Holds((await Guest.RestoreAsync(stopped))[0], "-P 2 1M 64k");
    }

    [Fact]
    public async Task A_full_scratch_fails_the_backup_and_not_the_guest()
    {
        await StartWithDataAsync();
        Guest.FreeScratch = 0;

        var backup = await Guest.BackUpAsync(afterCapture: () => WriteAllAsync("write -P 2 1M 4M"));

        Assert.False(backup.Completed);
        Assert.Contains("scratch space", backup.Reason, StringComparison.Ordinal);
        Assert.Empty(await Guest.SnapshotsAsync());
        await Guest.WaitForCleanUpAsync();
        Assert.Empty(Directory.GetFiles(Guest["scratch"]));
        await Guest.StopAsync(isClean: true);
        Assert.All(Guest.Disks, disk => Holds(disk, "-P 2 1M 4M"));
    }

    [Theory]
    [InlineData(Done, Done, SnapshotConsistency.Application)]
    [InlineData("""{"error": {"desc": "failed"}}""", """{"return": 0}""", SnapshotConsistency.Crash)]
    [InlineData(null, Done, SnapshotConsistency.Crash)]
    [InlineData(Done, """{"error": {"desc": "VSS timed out"}}""", SnapshotConsistency.Crash)]
    [Slow]
    public async Task Only_a_confirmed_freeze_gives_application_consistency_and_each_is_thawed(
        string? frozen,
        string thawed,
        SnapshotConsistency expected
    )
    {
        await Guest.CreateAsync(("a.raw", "8M"));
        await Guest.StartAsync();
        Guest.HasGuestAgent = true;
        using var agent = new FakeGuestAgent(Guest.Files.GuestAgent, async command =>
        {
            await WriteAllAsync(command == "freeze" ? "write -P 1 1M 64k" : "write -P 2 1M 64k");
            return command == "freeze" ? frozen : thawed;
        });

        var backup = await Guest.BackUpAsync();

        Holds((await Guest.RestoreAsync(backup))[0], "-P 1 1M 64k");
        Assert.Equal(["freeze", "thaw"], agent.Commands);
        Assert.Equal(expected, Assert.Single(await Guest.SnapshotsAsync()).Facts.Consistency);
    }

    [Fact]
    public async Task The_next_agent_thaws_the_guest_and_removes_a_capture_that_was_left()
    {
        await StartWithDataAsync();
        using var agent = new FakeGuestAgent(Guest.Files.GuestAgent, _ => Task.FromResult<string?>(Done));
        await File.WriteAllTextAsync(Guest.Files.CapturedMarker, "");
        await File.WriteAllTextAsync(Guest.Files.FrozenMarker, "");
        var capture = new DiskCapture(Guest.Monitor, Guest.Files, TimeProvider.System);
        var disks = GuestDisk.Parse(await Guest.Monitor.BlockNodesAsync(Guest.Token));
        foreach (var disk in disks)
            await capture.PrepareAsync(disk, BitmapPlan.Of(disk, "", null, "1"), Guest["left"], 8 << 20, Guest.Token);
        await capture.BeginAsync(disks, Guest.Token);
        await capture.StartServerAsync(Guest.Token);
        await capture.ExportAsync(disks[0], BitmapPlan.Of(disks[0], "", null, "1"), Guest.Token);

        Assert.Null(await Guest.Backups.RepairAsync(Guest.Files, Guest.Token));

        Assert.Equal(["thaw"], agent.Commands);
        await Guest.WaitForCleanUpAsync();
        Assert.Equal(GuestMonitor.Running, await Guest.Monitor.StateAsync(Guest.Token));
    }

    [Fact]
    public async Task A_disk_that_is_read_as_a_file_while_it_changes_never_succeeds()
    {
        await Guest.CreateAsync(("a.raw", "16M"));
        Run("qemu-io", "-f", "raw", "-c", "write -P 1 0 16M", Guest.Disks[0]);
        using var done = new CancellationTokenSource();
        var writing = Task.Factory.StartNew(WriteConstantly, TaskCreationOptions.LongRunning);
        try
        {
            // A read that no write happened to overlap is rightly successful.
            await Wait.AssertAsync(async () =>
                Assert.Contains(
                    "changed during the backup",
                    (await Guest.BackUpAsync()).Reason,
                    StringComparison.Ordinal
                )
            );
            await Guest.StartAsync();
            await Wait.AssertAsync(async () =>
            {
                var ran = await Guest.HoldfastAsync("backup", Guest["volume"]);
                Assert.Contains("a running virtual machine wrote", ran.Error, StringComparison.Ordinal);
                Assert.NotEqual(0, ran.Exit);
            });
        }
        finally
        {
            await done.CancelAsync();
            await writing;
        }

        void WriteConstantly()
        {
            using var disk = File.OpenHandle(Guest.Disks[0], access: FileAccess.Write, share: FileShare.ReadWrite);
            while (!done.Token.WaitHandle.WaitOne(1))
                RandomAccess.Write(disk, "x"u8, 1 << 20);
        }
    }

    private static long BytesRead(WorkerMessage.Result backup) =>
        backup.Completed ? backup.Figures!["bytesRead"] : throw new InvalidOperationException(backup.Reason);

    private static void Holds(string disk, params string[] patterns) =>
        Run(
            "qemu-io",
            ["-r", "-f", DiskImage.FromName(disk).Format, .. patterns.Select(one => $"--cmd=read {one}"), disk]
        );

    private async Task StartWithDataAsync()
    {
        await Guest.CreateAsync(("a.raw", "8M"), ("b.qcow2", "8M"));
        await Guest.StartAsync();
        await WriteAllAsync("write -P 1 1M 4M");
    }

    private async Task WriteAllAsync(string command)
    {
        for (var disk = 0; disk < Guest.Disks.Length; disk++)
            await Guest.IoAsync(disk, command);
    }
}
