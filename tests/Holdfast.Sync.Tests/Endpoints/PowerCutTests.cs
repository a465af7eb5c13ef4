using Holdfast.Linux.Native;
using Holdfast.Sync.Endpoints;
using Holdfast.Sync.Model;
using Holdfast.Sync.Sessions;
using Holdfast.Sync.Tests.Support;
using Microsoft.Win32.SafeHandles;

namespace Holdfast.Sync.Tests.Endpoints;

/// <summary>The receiver is on an ext4 that is shut down without flushing, which drops all unsynced data.</summary>
[Tier(Tier.Integration), Area(Area.Sync)]
public sealed class PowerCutTests : IDisposable
{
    private const string Mount = "mount -o loop,noinit_itable,commit=600,noauto_da_alloc disk.img b";

    private readonly SyncFixture _sync = new();

    private TestTree A => _sync.A;

    private TestTree B => _sync.B;

    public void Dispose()
    {
        TestMount.Run("umount", "--lazy", B.Root);
        _sync.Dispose();
    }

    [RootFact]
    public async Task Case03_After_a_power_cut_no_old_empty_or_missing_file_travels_back()
    {
        await CreateDiskAsync();
        await EditAsync(0);
        await _sync.SyncAsync(SyncRule.MultiWay);

        // The endpoint reads its clock between the renames of a batch. Round 1 cuts the power after the run.
        for (var round = 1; round <= 6; round++)
        {
            await EditAsync(round);
            var clock = new CuttingClock(round == 1 ? int.MaxValue : round * round, () =>
                ShutDown(flushJournal: round % 2 == 0)
            );
            var options = _sync.Options(SyncRule.MultiWay) with
            {
                Brake = new() { Enabled = false },
                Endpoints =
                [
                    A.Endpoint,
                    new SessionEndpoint(B.Name, _ =>
                        Task.FromResult<ISyncEndpoint>(new LocalEndpoint(new() { Root = B.Root, Time = clock }))
                    ),
                ],
            };
            Assert.True(await Record.ExceptionAsync(() => SyncFixture.RunAsync(options)) is null or HoldfastException);
            await RestartAsync();
            if (round == 1)
                Assert.Equal(await A.DumpAsync(), await B.DumpAsync());

            // Anything that the receiver took for a user's change would now conflict, or undo an edit.
            await A.ShellAsync("for f in files/*; do echo later >> $f; done");
            var expected = await A.DumpAsync();
            await SyncFixture.RunAsync(_sync.Options(SyncRule.MultiWay) with { Brake = new() { Enabled = false } });
            Assert.Equal(expected, await A.DumpAsync());
            Assert.Equal(expected, await B.DumpAsync());
        }
    }

    [RootFact]
    public async Task A_large_file_resumes_after_a_power_cut()
    {
        await CreateDiskAsync();
        A.WriteRandom("large", 48 << 20, 1);
        await using var source = await A.Connect().ScanAsync();
        long sent = 0;
        await using (var target = await B.Connect().ScanAsync())
        {
            await Record.ExceptionAsync(() => source.SendAsync(target, "large", block =>
                {
                    if ((sent += block.Data.Length) > 40 << 20)
                        ShutDown(flushJournal: false);
                }));
        }

        await RestartAsync();
        sent = 0;
        await using var restarted = await B.Connect().ScanAsync();
        await source.SendAsync(restarted, "large", block => sent += block.Data.Length);

        Assert.InRange(sent, 1, 17 << 20);
        await A.ShellAsync("cmp large ../b/large");
    }

    private Task<string> CreateDiskAsync() =>
        Shell.RunAsync(
            _sync.Root,
            $"truncate -s 200M disk.img; mkfs.ext4 -q -b 4096 -E lazy_journal_init=1 disk.img; {Mount}; rmdir b/lost+found"
        );

    private Task<string> EditAsync(int round) =>
        A.ShellAsync(
            $$"""
            mkdir -p files dir{{round}}; for i in {1..30}; do echo $i of {{round}} > files/$i; done
            echo {{round}} > dir{{round}}/new; rm -rf dir{{round - 2}}; touch mode; chmod 60{{round}} mode
            if [ -e name* ]; then mv name* name{{round}}; else head -c 100K /dev/urandom > name0; fi
            """
        );

    private Task<string> RestartAsync()
    {
        ShutDown(flushJournal: false);

        // Another test's mount namespace can keep the dead file system alive, and mount would reuse it for the same file.
        return Shell.RunAsync(
            _sync.Root,
            $"until umount b; do sleep 0.1; [ $SECONDS -lt 60 ]; done; cp disk.img copy; mv copy disk.img; {Mount}"
        );
    }

    private unsafe void ShutDown(bool flushJournal)
    {
        const uint Shutdown = 0x8004587D; // FS_IOC_SHUTDOWN
        var mode = flushJournal ? 1 : 2;
        using var root = new SafeFileHandle(LibC.open(B.Root, LibC.Directory | LibC.CloseOnExec), ownsHandle: true);
        Assert.Equal(0, LibC.ioctl(root, Shutdown, &mode));
    }

    private sealed class CuttingClock(int readings, Action cut) : TimeProvider
    {
        private int _left = readings;

        public override DateTimeOffset GetUtcNow()
        {
            if (Interlocked.Decrement(ref _left) == 0)
                cut();
            return base.GetUtcNow();
        }
    }
}
