using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Text;
using Holdfast.Agent.Resources.VirtualMachines;
using Holdfast.Agent.Resources.VirtualMachines.Backups;
using Holdfast.Agent.Trust;
using Holdfast.Cluster.Migration;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Helpers.VirtualMachines;
using Holdfast.Linux.Qemu;
using Holdfast.Store;
using Node = Holdfast.Agent.Tests.Resources.VirtualMachines.GuestCluster.GuestNode;

namespace Holdfast.Agent.Tests.Resources.VirtualMachines;

[Tier(Tier.Integration), Area(Area.Volumes)]
[Slow]
public sealed class LiveMigrationTests : IAsyncLifetime, IAsyncDisposable
{
    private readonly GuestCluster _cluster = new();

    private Node A => _cluster.A;

    private Node B => _cluster.B;

    public Task InitializeAsync() => Task.CompletedTask;

    public async ValueTask DisposeAsync() => await _cluster.DisposeAsync();

    Task IAsyncLifetime.DisposeAsync() => DisposeAsync().AsTask();

    [Theory]
    [InlineData("disk-bus: sata, network: user")]
    [InlineData("disk-bus: virtio, network: user, nic: virtio")]
    [InlineData("disk-bus: scsi")]
    public async Task A_guest_migrates_there_and_back_and_runs_only_on_its_owner(string hardware)
    {
        await _cluster.StartAsync($"memory: 16M, {hardware}");
        var revoked = _cluster.Authority.Revoke(null, ["01"], TimeProvider.System.GetUtcNow()).List;
        A.Keys.InstallRevocations(revoked);

        foreach (var (source, target) in new[] { (A, B), (B, A) })
        {
            await _cluster.RequestAsync(target);
            await _cluster.ReachesAsync(MigrationStage.HandedOver);
            Assert.Equal(
                (GuestMonitor.Sent, GuestMonitor.Received),
                (await source.StateAsync(), await target.StateAsync())
            );
            await ResumesOnAsync(source, target);
        }

        await A.Resource().OfflineAsync(_cluster.Token);
        Assert.Equal((1, 0, 1), (_cluster.Guest.Boots, _cluster.Guest.Conflicts, _cluster.Guest.Shutdowns));
    }

    [Fact]
    public async Task A_migration_ends_a_backup_and_takes_the_dirty_bitmap_along()
    {
        await _cluster.StartAsync();
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var first = await CaptureAsync(A, since: null);
        var before = await VmBackupProtocol.ReadReplyAsync(first.GetStream(), _cluster.Token);

        await _cluster.RequestAsync(B);
        await _cluster.ReachesAsync(MigrationStage.HandedOver);
        await ResumesOnAsync(A, B);
        using var second = await CaptureAsync(B, before.Checkpoint);

        var ended = await VmBackupProtocol.ReadReplyAsync(first.GetStream(), _cluster.Token);
        var after = await VmBackupProtocol.ReadReplyAsync(second.GetStream(), _cluster.Token);
        Assert.Equal("the guest is being migrated", ended.Error);
        Assert.Null(Assert.Single(before.Disks!).Changes);
        Assert.NotNull(Assert.Single(after.Disks!).Changes);

        async Task<TcpClient> CaptureAsync(Node node, string? since)
        {
            var (worker, disk) = (new TcpClient(), Path.Join(_cluster.Root, "disk.img"));
            await worker.ConnectAsync((IPEndPoint)listener.LocalEndpoint, _cluster.Token);
            var agent = await listener.AcceptTcpClientAsync(_cluster.Token);
            var request = new VmBackupRequest(VmBackupRequest.CurrentVersion, "orders")
            {
                Since = since is null ? null : new Dictionary<string, string> { [disk] = since },
            };
            _ = ServeAsync();
            return worker;

            async Task ServeAsync()
            {
                using (agent)
                {
                    var guest = new BackupGuest(new GuestUnit(node.Context).Files, [disk], HasGuestAgent: false);
                    await node.Backups.ServeAsync(agent.GetStream(), request, guest, _cluster.Token);
                }
            }
        }
    }

    [Theory]
    [InlineData(MigrationStage.Listening, "target's qemu")]
    [InlineData(MigrationStage.Listening, "target's agent")]
    [InlineData(MigrationStage.Listening, "source's agent")]
    [InlineData(MigrationStage.Received, "target's qemu")]
    [InlineData(MigrationStage.Received, "target's agent")]
    [InlineData(MigrationStage.Received, "source's agent")]
    [InlineData(MigrationStage.HandedOver, "target's qemu")]
    [InlineData(MigrationStage.HandedOver, "target's agent")]
    [InlineData(MigrationStage.HandedOver, "source's agent")]
    public async Task A_crash_before_any_commit_leaves_the_guest_running_on_its_source(
        MigrationStage stage,
        string victim
    )
    {
        await _cluster.StartAsync();
        var late = await RequestUntilAsync(stage);

        await (
            victim == "target's qemu" ? B.Leash.KillAsync()
            : victim == "target's agent" ? B.RestartAgentAsync()
            : A.RestartAgentAsync()
        );

        await StaysAsync(victim == "target's qemu" ? "on b, qemu exited" : "restarted");
        Assert.IsType<CommitOutcome.Conflict>(await _cluster.DeliverAsync(late));
    }

    [Fact]
    public async Task A_UEFI_guest_gets_its_variables_and_takes_them_along()
    {
        var variables = Path.Join(_cluster.Root, "variables.fd");
        await _cluster.StartAsync($"memory: 128M, uefi-variables: {variables}", isCounting: false);

        await _cluster.RequestAsync(B);
        await _cluster.ReachesAsync(MigrationStage.HandedOver);
        await _cluster.ReleaseAsync(A, B);
        await B.Resource().OnlineAsync(_cluster.Token);

        Assert.Equal(GuestMonitor.Running, await B.StateAsync());
        Assert.Contains(_cluster.Journal.Last(10), item => item.Kind == "role.migrated");
        Assert.Equal(new FileInfo(Ovmf.EmptyVariables).Length, new FileInfo(variables).Length);
    }

    [Fact]
    public async Task The_guest_stays_paused_while_its_handover_may_still_arrive()
    {
        await _cluster.StartAsync();
        var late = await RequestUntilAsync(MigrationStage.HandedOver, MigrationStage.Failed);

        await A.RestartAgentAsync();
        Assert.True(await A.Resource().TryAdoptAsync(A.Leash.Held!, _cluster.Token));
        await _cluster.RetriesAsync(MigrationStage.Failed);
        Assert.Equal(GuestMonitor.Sent, await A.StateAsync());

        Assert.IsType<CommitOutcome.Committed>(await _cluster.DeliverAsync(late));
        await _cluster.ReachesAsync(MigrationStage.HandedOver);
        await ResumesOnAsync(A, B);
    }

    [Fact]
    public async Task A_handover_that_times_out_is_not_taken_for_failed()
    {
        await _cluster.StartAsync();
        await RequestUntilAsync(MigrationStage.HandedOver, MigrationStage.Failed);

        await _cluster.ExpireSwitchoverAsync();
        await _cluster.RetriesAsync(MigrationStage.Failed);

        Assert.Equal(GuestMonitor.Sent, await A.StateAsync());
        _cluster.HeldBackStages = [];
        await StaysAsync("the switchover did not finish");
    }

    [Fact]
    public async Task The_guest_resumes_without_the_store_if_no_handover_was_sent()
    {
        await _cluster.StartAsync();
        await RequestUntilAsync(MigrationStage.Received, MigrationStage.Failed);

        await _cluster.ExpireSwitchoverAsync();
        await _cluster.RetriesAsync(MigrationStage.Failed);
        await _cluster.CountsAsync();

        _cluster.HeldBackStages = [];
        await StaysAsync("the switchover did not finish");
    }

    [Fact]
    public async Task A_new_agent_on_the_target_resumes_a_guest_that_was_handed_over()
    {
        await _cluster.StartAsync();
        await _cluster.RequestAsync(B);
        await _cluster.ReachesAsync(MigrationStage.HandedOver);

        await B.RestartAgentAsync();
        await _cluster.ReleaseAsync(A, B);
        Assert.True(await B.Resource().TryAdoptAsync(B.Leash.Held!, _cluster.Token));

        await RunsUndisturbedAsync();
    }

    [Fact]
    public async Task A_copy_that_is_lost_after_the_handover_restarts_the_guest_and_says_so()
    {
        await _cluster.StartAsync();
        await _cluster.RequestAsync(B);
        await _cluster.ReachesAsync(MigrationStage.HandedOver);

        await B.Leash.KillAsync();
        await _cluster.ReleaseAsync(A, B);
        await B.Resource().OnlineAsync(_cluster.Token);

        await _cluster.CountsAsync();
        Assert.Equal((2, 0), (_cluster.Guest.Boots, _cluster.Guest.Conflicts));
        Assert.Contains(_cluster.Journal.Last(10), item => item.Kind == "role.migration-lost");
    }

    [Fact]
    public async Task A_source_whose_qemu_dies_boots_the_guest_only_after_the_failure_is_recorded()
    {
        await _cluster.StartAsync();
        await RequestUntilAsync(MigrationStage.HandedOver, MigrationStage.Failed);

        await A.Leash.KillAsync();
        await A.RestartAgentAsync();
        var booting = A.Resource().OnlineAsync(_cluster.Token);
        await _cluster.RetriesAsync(MigrationStage.Failed);
        Assert.Null(A.Leash.Held);

        _cluster.HeldBackStages = [MigrationStage.HandedOver];
        await booting;
        await _cluster.CountsAsync();
        await Wait.ForDataAsync(() => B.Leash.Held is null);
        Assert.Equal((2, 0), (_cluster.Guest.Boots, _cluster.Guest.Conflicts));
    }

    [Fact]
    public async Task A_new_owner_waits_while_the_qemu_of_a_lost_one_locks_the_disks()
    {
        await _cluster.StartAsync();
        await _cluster.PlaceAsync(_cluster.Placement with { Owner = B.Name, Epoch = _cluster.Placement.Epoch.Next(1) });
        var waiting = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);

        var booting = TestRole
            .Create(B.Context with { ReportWaiting = reason => waiting.TrySetResult(reason) })
            .OnlineAsync(_cluster.Token);
        Assert.Same(waiting.Task, await Task.WhenAny(waiting.Task, booting));
        await A.Leash.KillAsync();
        await booting;

        await _cluster.CountsAsync();
        Assert.Equal((2, 0), (_cluster.Guest.Boots, _cluster.Guest.Conflicts));
    }

    [Fact]
    public async Task A_guest_is_not_sent_into_other_hardware_than_it_booted_with()
    {
        await _cluster.StartAsync();
        await _cluster.DeclareAsync("memory: 16M, cpu-model: qemu64");

        await _cluster.RequestAsync(B);

        await StaysAsync("restart pending");
    }

    [Fact]
    public async Task The_copy_of_a_failed_migration_is_not_resumed_after_a_failover_to_its_node()
    {
        await _cluster.StartAsync();
        await RequestUntilAsync(MigrationStage.HandedOver);
        await B.StopAgentAsync();
        await A.RestartAgentAsync();
        await _cluster.ReachesAsync(MigrationStage.Failed);
        await _cluster.CountsAsync();

        await A.Leash.KillAsync();
        await _cluster.PlaceAsync(
            _cluster.Placement with
            {
                Owner = B.Name,
                Epoch = _cluster.Placement.Epoch.Next(1),
                Migration = null,
            }
        );
        await B.RestartAgentAsync();
        Assert.True(await B.Resource().TryAdoptAsync(B.Leash.Held!, _cluster.Token));

        await _cluster.CountsAsync();
        Assert.Equal((2, 0), (_cluster.Guest.Boots, _cluster.Guest.Conflicts));
    }

    [Fact]
    public async Task A_stop_during_the_switchover_shuts_the_guest_down_cleanly()
    {
        await _cluster.StartAsync();
        await RequestUntilAsync(MigrationStage.HandedOver);
        await A.StopAgentAsync();

        await _cluster.PlaceAsync(_cluster.Placement with { Phase = PlacementPhase.Releasing, Migration = null });
        await A.Resource().OfflineAsync(_cluster.Token);

        await Wait.ForDataAsync(() => B.Leash.Held is null);
        Assert.Equal((1, 0, 1), (_cluster.Guest.Boots, _cluster.Guest.Conflicts, _cluster.Guest.Shutdowns));
    }

    [Theory]
    [InlineData("a", "name")]
    [InlineData("a", "issuer")]
    [InlineData("a", "revocation")]
    [InlineData("b", "name")]
    [InlineData("b", "issuer")]
    public async Task A_node_without_its_own_valid_certificate_neither_sends_nor_receives(string name, string fault)
    {
        // A guest this small can be in the socket's buffers before the target has refused the source.
        _cluster.SwitchoverLimit = TimeSpan.FromSeconds(3);
        _cluster.HeldBackStages = [MigrationStage.Received];
        await _cluster.StartAsync();
        var (node, now) = (name == "a" ? A : B, TimeProvider.System.GetUtcNow());
        node.Certify(
            fault == "name" ? "c" : name,
            fault == "issuer" ? ClusterAuthority.Create("other", now) : _cluster.Authority
        );
        using var certificate = node.Keys.LoadCertificate();
        if (fault == "revocation")
            B.Keys.InstallRevocations(_cluster.Authority.Revoke(null, [certificate.SerialNumber], now).List);

        await _cluster.RequestAsync(B);

        await StaysAsync("on "); // Either side may notice first.
        Assert.False(_cluster.WasTried(MigrationStage.Received));
    }

    [Fact]
    public async Task A_transfer_that_takes_too_long_is_cancelled()
    {
        await _cluster.StartAsync("memory: 16M, migration-bandwidth: 1K, migration-timeout: 1s");

        await _cluster.RequestAsync(B);

        await StaysAsync("migration-timeout of 1s");
    }

    [Fact]
    public async Task A_target_that_falls_silent_during_the_switchover_does_not_keep_the_guest_paused()
    {
        // The memory exceeds all socket buffers, and qemu is allowed to send most of it while the guest is paused.
        var memory = Path.Join(_cluster.Root, "memory");
        await File.WriteAllBytesAsync(memory, Encoding.ASCII.GetBytes(new string('x', 40 << 20)));
        A.Leash.ExtraArguments =
        [
            "-device",
            $"loader,file={memory},addr=0x200000,force-raw=on",
            "-global",
            "migration.x-downtime-limit=2000000",
        ];
        await _cluster.StartAsync("memory: 64M, migration-bandwidth: 1M");
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();

        await RequestToAsync(listener.LocalEndpoint);
        using var connection = await listener.AcceptTcpClientAsync(_cluster.Token);
        await using var tls = new SslStream(connection.GetStream());
        await tls.AuthenticateAsServerAsync(
            new() { ServerCertificateContext = B.Keys.CurrentCertificate() },
            _cluster.Token
        );
        var start = new byte[1 << 20];
        await tls.ReadExactlyAsync(start, _cluster.Token);
        await _cluster.ExpireSwitchoverAsync();

        Assert.Equal("QEVM"u8, start.AsSpan(0, 4));
        await StaysAsync("the switchover did not finish");
    }

    [Fact]
    public async Task A_target_that_never_answers_the_handshake_does_not_stop_the_guest_or_the_next_migration()
    {
        await _cluster.StartAsync();
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();

        await RequestToAsync(listener.LocalEndpoint);
        using var connection = await listener.AcceptTcpClientAsync(_cluster.Token);
        await connection.GetStream().ReadExactlyAsync(new byte[1], _cluster.Token);
        await RunsUndisturbedAsync();

        var (placement, now) = (_cluster.Placement, TimeProvider.System.GetUtcNow());
        await _cluster.PlaceAsync(MigrationRules.Fail(placement, placement.Migration!.Id, "b is lost", now)!);
        await connection.GetStream().CopyToAsync(Stream.Null, _cluster.Token);
        await B.RestartAgentAsync();
        await _cluster.RequestAsync(B);
        await _cluster.ReachesAsync(MigrationStage.HandedOver);
        await ResumesOnAsync(A, B);
    }

    [Fact]
    public async Task A_target_that_refuses_the_connection_is_reported()
    {
        await _cluster.StartAsync();
        using var unused = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        unused.Bind(new IPEndPoint(IPAddress.Loopback, 0));

        await RequestToAsync(unused.LocalEndPoint!);

        await StaysAsync("of 127.0.0.1 cannot be reached");
    }

    /// <summary>Requests a migration in which the test plays the target's qemu.</summary>
    private async Task RequestToAsync(EndPoint target)
    {
        await B.StopAgentAsync();
        await _cluster.RequestAsync(B);
        await _cluster.PlaceAsync(
            MigrationRules.Listen(_cluster.Placement, _cluster.Placement.Migration!.Id, ((IPEndPoint)target).Port)!
        );
    }

    private async Task<StoreTransaction> RequestUntilAsync(params MigrationStage[] heldBack)
    {
        _cluster.HeldBackStages = heldBack;
        await _cluster.RequestAsync(B);
        return await _cluster.HeldBack;
    }

    private async Task ResumesOnAsync(Node source, Node target)
    {
        await _cluster.ReleaseAsync(source, target);
        await target.Resource().OnlineAsync(_cluster.Token);
        await RunsUndisturbedAsync();
        Assert.Null(source.Leash.Held);
    }

    private async Task StaysAsync(string error)
    {
        await _cluster.ReachesAsync(MigrationStage.Failed);
        Assert.Contains(error, _cluster.Placement.Migration!.Error, StringComparison.Ordinal);
        await Wait.UntilAsync(() =>
            B.Leash.Held is null && _cluster.Journal.Last(10).Any(item => item.Kind == "role.migration-failed")
        );
        await RunsUndisturbedAsync();
    }

    private async Task RunsUndisturbedAsync()
    {
        await _cluster.CountsAsync();
        Assert.Equal((1, 0), (_cluster.Guest.Boots, _cluster.Guest.Conflicts));
    }
}
