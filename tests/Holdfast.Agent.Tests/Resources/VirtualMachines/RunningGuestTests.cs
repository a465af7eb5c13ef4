using Holdfast.Agent.Resources.VirtualMachines;
using Holdfast.Agent.Vms;
using Holdfast.Cluster.Migration;
using Holdfast.Linux.Network;
using Holdfast.Linux.Qemu;
using Node = Holdfast.Agent.Tests.Resources.VirtualMachines.GuestCluster.GuestNode;

namespace Holdfast.Agent.Tests.Resources.VirtualMachines;

[Tier(Tier.Integration), Area(Area.Volumes)]
[Slow]
public sealed class RunningGuestTests : IAsyncLifetime, IAsyncDisposable
{
    // The least of El Torito that SeaBIOS boots: the boot record, a catalog and the guest's boot sector.
    private const string MoveToCdRom = $"""
        {CountingGuest.Script}
        truncate -s 1M cd.iso
        printf '\0CD001\1EL TORITO SPECIFICATION' | dd of=cd.iso bs=2048 seek=17 conv=notrunc
        printf '\23' | dd of=cd.iso bs=1 seek=$((17 * 2048 + 71)) conv=notrunc
        printf '\1' | dd of=cd.iso bs=2048 seek=19 conv=notrunc
        printf '\125\252\210\0\0\0\0\0\1\0\24' | dd of=cd.iso bs=1 seek=$((19 * 2048 + 30)) conv=notrunc
        head -c 512 disk.img | dd of=cd.iso bs=2048 seek=20 conv=notrunc
        """;

    private readonly GuestCluster _cluster = new();

    private Node A => _cluster.A;

    private Node B => _cluster.B;

    public Task InitializeAsync() => Task.CompletedTask;

    public async ValueTask DisposeAsync() => await _cluster.DisposeAsync();

    Task IAsyncLifetime.DisposeAsync() => DisposeAsync().AsTask();

    [Theory]
    [InlineData(CountingGuest.Panic, "panicked")]
    [InlineData(CountingGuest.Hang, "watchdog has expired")]
    public async Task A_crashed_guest_fails_its_check_also_under_a_new_agent(char command, string reason)
    {
        await _cluster.StartAsync();
        Assert.Null(await A.Resource().CheckAsync(_cluster.Token));

        await using var serial = await TypeAsync(command);
        await Wait.UntilAsync(async () => await A.StateAsync() != GuestMonitor.Running);

        var adopted = A.Resource();
        Assert.True(await adopted.TryAdoptAsync(A.Leash.Held!, _cluster.Token));
        Assert.Contains(reason, await adopted.CheckAsync(_cluster.Token), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_guest_that_panics_during_a_migration_is_not_resumed_as_healthy()
    {
        await _cluster.StartAsync();
        _cluster.HeldBackStages = [MigrationStage.Listening];
        await _cluster.DeclareAsync("memory: 16M, migration-bandwidth: 100K");
        await _cluster.RequestAsync(B);
        await _cluster.DeliverAsync(await _cluster.HeldBack);
        using var qemu = await new GuestUnit(A.Context).ConnectAsync(GuestOn(A).Files.Query, _cluster.Token);
        await Wait.UntilAsync(async () =>
            (string?)(await qemu.ExecuteAsync("query-migrate", null, _cluster.Token))!["status"] == "active"
        );

        await using var serial = await TypeAsync(CountingGuest.Panic);

        await _cluster.ReachesAsync(MigrationStage.Failed);
        await Wait.UntilAsync(() => A.Leash.Held is null && B.Leash.Held is null);
    }

    [RootFact]
    public async Task Qemu_has_no_privileges_and_still_grows_and_migrates_disks_that_only_root_can_open()
    {
        var data = Path.Join(_cluster.Root, "data.qcow2");
        _cluster.MoreDisks = $", {data}";
        await _cluster.StartAsync(
            "memory: 16M, disk-bus: virtio, tablet: on",
            script: $"""
            umask 077
            {CountingGuest.Script}
            qemu-img create -f qcow2 base.qcow2 1M
            qemu-img create -f qcow2 -F qcow2 -b base.qcow2 data.qcow2
            """
        );

        await GuestsOn(A).ResizeAsync(GuestOn(A), new(3 << 20, Path.Join(_cluster.Root, "disk.img")), _cluster.Token);
        await _cluster.MigrateAsync(A, B);
        await GuestsOn(B).ResizeAsync(GuestOn(B), new(5 << 20, data), _cluster.Token);
        await _cluster.MigrateAsync(B, A);

        var vm = await GuestsOn(A).DescribeAsync(GuestOn(A), _cluster.Token);
        Assert.Equal([3 << 20, 5 << 20], vm.Disks.Select(disk => disk.SizeBytes));
        Assert.Equal((1, 0), (_cluster.Guest.Boots, _cluster.Guest.Conflicts));
        var id = QemuAccount.Id;
        HashSet<string> confined =
        [
            $"Uid:\t{id}\t{id}\t{id}\t{id}",
            $"Gid:\t{id}\t{id}\t{id}\t{id}",
            $"Groups:\t{id} ",
            "CapPrm:\t0000000000000000",
            "NoNewPrivs:\t1",
            "Seccomp:\t2",
        ];
        foreach (var thread in Directory.GetDirectories($"/proc/{A.Leash.Held!.ProcessId}/task"))
            Assert.Superset(confined, File.ReadLines($"{thread}/status").ToHashSet());
    }

    [Fact]
    public async Task A_disk_is_not_resized_to_less_or_to_an_odd_size_or_during_a_backup_or_migration()
    {
        await _cluster.StartAsync();
        var guest = GuestOn(A);

        await RefusedAsync(guest, new(4096), "cannot shrink");
        await RefusedAsync(guest, new(9L << 40), "more than the 8 TiB");
        await RefusedAsync(guest, new((1 << 20) + 512), "multiple of 4 KiB");
        await RefusedAsync(guest, new(2 << 20, "/other.img"), "has no disk");
        await RefusedAsync(guest with { IsMigrating = true }, new(2 << 20), "being migrated");
        using (A.Backups.TryExclude(guest.Files))
            await RefusedAsync(guest, new(2 << 20), "backed up");

        Assert.Equal(1 << 20, new FileInfo(Path.Join(_cluster.Root, "disk.img")).Length);
    }

    [Theory]
    [InlineData("boot-from: disk", "dd if=/dev/zero of=disk.img count=1 conv=notrunc")]
    [InlineData("boot-from: cdrom, disk-bus: virtio", @"printf '\364\353\375' | dd of=disk.img conv=notrunc")]
    public async Task A_guest_boots_from_its_CD_ROM_if_that_is_first_or_the_disk_is_empty(string keys, string spoil)
    {
        await _cluster.StartAsync(
            $"memory: 16M, cdrom: {_cluster.Root}/cd.iso, {keys}",
            script: $"{MoveToCdRom}\n{spoil}"
        );

        await _cluster.MigrateAsync(A, B);

        Assert.Equal((1, 0), (_cluster.Guest.Boots, _cluster.Guest.Conflicts));
    }

    [Fact]
    public async Task An_emulated_guest_loses_no_write_to_its_memory_in_a_safe_migration()
    {
        // Writes get lost only from the second pass over the memory on. This forces more passes, as a stall does.
        A.Leash.ExtraArguments = B.Leash.ExtraArguments = ["-global", "migration.x-downtime-limit=2"];
        await _cluster.StartAsync(
            "memory: 16M, migration-bandwidth: 32M, safe-tcg-migration: on",
            script: VerifyingGuest.Script
        );

        for (var round = 0; round < 3; round++)
        {
            await _cluster.MigrateAsync(A, B);
            await _cluster.MigrateAsync(B, A);
        }

        Assert.Equal((1, 0), (_cluster.Guest.Boots, _cluster.Guest.Conflicts));
    }

    private static LocalGuests GuestsOn(Node node) => new(node.Backups, TimeProvider.System);

    private static LocalGuest GuestOn(Node node) =>
        new(node.Context.Role.Name, node.Name, node.Context.Resource, new GuestUnit(node.Context).Files, false);

    private async Task RefusedAsync(LocalGuest guest, Contracts.Vms.VmResizeRequest request, string message)
    {
        var error = await Assert.ThrowsAsync<HoldfastException>(() =>
            GuestsOn(A).ResizeAsync(guest, request, _cluster.Token)
        );
        Assert.Contains(message, error.Message, StringComparison.Ordinal);
    }

    // qemu drops what it has not read when the connection ends.
    private async Task<Stream> TypeAsync(char key)
    {
        var serial = await UnixSockets.ConnectAsync(GuestOn(A).Files.Serial, _cluster.Token);
        await serial.WriteAsync(new[] { (byte)key }, _cluster.Token);
        return serial;
    }
}
