using Holdfast.Agent.Resources;
using Holdfast.Agent.Tests.Resources;
using Holdfast.Kernel.Tests.Machine;
using Holdfast.Leash.Protocol;
using Holdfast.Leash.Tests.Running;
using Holdfast.Linux.Iscsi;
using static Holdfast.Kernel.Tests.Disks.SharedDisk;

namespace Holdfast.Kernel.Tests.Disks;

/// <summary>A <c>disk</c> that names its LUN, on a target whose two LUNs have file systems with the same UUID.</summary>
[Collection(OwnMachineGroup.Name)]
[Tier(Tier.Machine), Area(Area.Resources)]
public sealed class IscsiLoginTests : IAsyncLifetime
{
    private const string Name = "iqn.2026-01.test.holdfast:named";
    private const string Folder = "/dev/shm/named-target";
    private const string Secret = "a secret with $igns = #1";

    private const string Start = $$"""
        mkdir {{Folder}}
        cd {{Folder}}
        for lun in 0 1; do
          mkdir files$lun
          echo $lun >files$lun/lun
          mkfs.ext4 -q -U 11111111-2222-3333-4444-555555555555 -d files$lun $lun.img 16M
        done
        echo '{{Secret}}' >secret
        echo another-secret >wrong
        "${HOLDFAST_FOLDER%/tests/*}/dist/holdfast" iscsi serve --image 0.img --image 1.img --state state \
          --listen 127.0.0.1:3263 --iqn {{Name}} --chap-user node --chap-secret-file secret >log 2>&1 &
        echo $! >pid
        until grep -qs Serving log; do kill -0 $! || { cat log; exit 1; }; sleep 1; done
        """;

    private const string Remove = $"""
        iscsiadm -m node -T {Name} --logout || true
        iscsiadm -m node -T {Name} -o delete || true
        kill -KILL "$(cat {Folder}/pid)" || true
        rm -r {Folder}
        """;

    private readonly VirtualMachine _machine = new() { CountsInstructions = true };

    private static List<InitiatorSession> Sessions => [.. InitiatorSession.All().Where(one => one.Target == Name)];

    public Task InitializeAsync() => _machine.InitializeAsync();

    public Task DisposeAsync() => _machine.DisposeAsync();

    [MachineFact]
    public Task The_owner_mounts_exactly_its_LUN_and_leaves_no_session_or_secret() =>
        WithTargetAsync(async leash =>
        {
            var (one, zero) = (Disk(leash, "a", lun: 1), Disk(leash, "a", lun: 0, role: "invoices"));
            Assert.Contains("authorization", await FailureAsync(Disk(leash, "a", lun: 1, secret: "wrong")));
            Assert.Contains("no disk with LUN 7", await FailureAsync(Disk(leash, "a", lun: 7)));
            Assert.Empty(Sessions);

            await one.OnlineAsync(default);
            Assert.Single(Assert.Single(Sessions).Devices());
            await zero.OnlineAsync(default);
            Assert.Contains("already mounted", await FailureAsync(Disk(leash, "a", lun: 1, role: "twin")));
            await zero.OfflineAsync(default);

            Assert.True(one.IsReserved);
            Assert.Null(await one.CheckAsync(default));
            Assert.Equal("1\n", await ShellAsync($"cd {leash.MakeFile("orders")}; echo new >new; sync new; cat lun"));
            Assert.Equal("600\n", await ShellAsync($"grep -rlF '{Secret}' /etc/iscsi | xargs stat -c %a"));
            await one.OfflineAsync(default);
            Assert.Empty(Sessions);
            await ShellAsync($"! grep -rF '{Secret}' /etc/iscsi");
        });

    [MachineFact]
    public Task The_session_of_a_lost_owner_is_fenced_and_replaced_at_its_next_start() =>
        WithTargetAsync(async lost =>
        {
            await using var next = await (await RunningLeash.StartAsync()).ArmedAsync();
            await Disk(lost, "a", lun: 1).OnlineAsync(default);
            var left = Assert.Single(Sessions);
            await lost.Client.ExpireAsync(lost.Incarnation, "the test says so", default);
            await lost.NextAsync<LeashEvent.Clean>();
            Assert.Equal("written\n", await WriteAsync(left));

            var owner = Disk(next, "b", lun: 1, epoch: 2);
            await owner.OnlineAsync(default);

            Assert.Equal("refused\n", await WriteAsync(left));
            await owner.OfflineAsync(default);
            await using var restarted = await (await RunningLeash.StartAsync()).ArmedAsync();
            var back = Disk(restarted, "a", lun: 1, epoch: 3);
            await back.OnlineAsync(default);
            Assert.NotEqual(left.Id, Assert.Single(Sessions).Id);
            await back.OfflineAsync(default);
        });

    [MachineFact]
    public Task A_record_that_a_power_cut_has_emptied_does_not_prevent_the_login() =>
        WithTargetAsync(async leash =>
        {
            var disk = Disk(leash, "a", lun: 1);
            await disk.OnlineAsync(default);
            var record = (await ShellAsync($"find /etc/iscsi/nodes/{Name} -type f")).Trim();
            await disk.OfflineAsync(default);
            await ShellAsync($"install -D /dev/null {record}");

            await disk.OnlineAsync(default);

            Assert.Single(Sessions);
            await disk.OfflineAsync(default);
        });

    // The last block, which this small file system does not use.
    private static Task<string> WriteAsync(InitiatorSession session) =>
        ShellAsync(
            $"dd if=/dev/zero of={session.Devices().Single()} bs=4096 seek=4095 count=1 oflag=direct 2>/dev/null"
                + " && echo written || echo refused"
        );

    /// <summary>As the role runner does, it stops a resource that did not start.</summary>
    private static async Task<string> FailureAsync(IResource disk)
    {
        var failure = await Assert.ThrowsAsync<HoldfastException>(() => disk.OnlineAsync(default));
        await disk.OfflineAsync(default);
        return failure.Message;
    }

    private static IResource Disk(
        RunningLeash leash,
        string node,
        int lun,
        string role = "orders",
        string secret = "secret",
        long epoch = 1
    )
    {
        var spec = TestRole.Of(
            $"{{ type: disk, device: 'iscsi://127.0.0.1:3263/{Name}/{lun}', target: '{leash.MakeFile(role)}', "
                + $"chap-user: node, chap-secret-file: {Folder}/{secret} }}"
        );
        var context = TestRole.Context(spec with { Name = new(role) }, leash.Client, epoch, node);
        return TestRole.Create(context with { Warrant = context.Warrant with { Incarnation = leash.Incarnation } });
    }

    private Task WithTargetAsync(
        Func<RunningLeash, Task> test,
        [System.Runtime.CompilerServices.CallerMemberName] string name = ""
    ) =>
        _machine.RunAsync(
            async () =>
            {
                await PrepareAsync();
                try
                {
                    await ShellAsync(Start);
                    await using var leash = await (await RunningLeash.StartAsync()).ArmedAsync();
                    await test(leash);
                }
                finally
                {
                    await ShellAsync(Remove);
                }
            },
            name
        );
}
