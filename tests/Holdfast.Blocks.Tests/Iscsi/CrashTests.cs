using Holdfast.Blocks.Scsi;
using Holdfast.Blocks.Tests.Support;
using static Holdfast.Blocks.Tests.Iscsi.TestInitiator;

namespace Holdfast.Blocks.Tests.Iscsi;

[Tier(Tier.Integration), Area(Area.Instant)]
public sealed class CrashTests
{
    private const int Blocks = 128 * 1024;

    [Fact]
    public async Task A_kill_loses_no_acknowledged_write_by_default()
    {
        using var workspace = await Workspace.CreateAsync();
        await workspace.BackUpAsync("--image", ServedTarget.CreateImage(workspace, "source", 1 << 20));
        var target = await ServedTarget.StartAsync(workspace, "state", "latest");
        using var writer = target.LogIn();
        writer.Exchange(writer.Write(8, 7)).Succeeded();

        await target.Program.KillAsync();

        using var reader = (await ServedTarget.StartAsync(workspace, "state", "latest")).LogIn();
        Assert.Equal(Block(7), reader.Run(Cdb10(0x28, 8, 1)).Succeeded());
    }

    [Theory]
    [InlineData("--write-through", 0)]
    [InlineData("--write-through=false", 4)]
    [InlineData("--write-cache", 4)]
    public async Task An_option_decides_whether_there_is_a_write_cache(string option, byte cachingFlags)
    {
        using var workspace = await Workspace.CreateAsync();
        var image = ServedTarget.CreateImage(workspace, "image", 1 << 20);

        using var initiator = (await ServedTarget.StartAsync(workspace, "state", "--image", image, option)).LogIn();

        Assert.Equal(cachingFlags, initiator.Run([0x1A, 0, 8, 0, 255, 0]).Succeeded()[6]);
    }

    [RootFact]
    [Slow]
    public async Task Kills_and_power_cuts_lose_no_flushed_write()
    {
        using var workspace = await Workspace.CreateAsync();
        var source = ServedTarget.CreateImage(workspace, "source", Blocks * 512L, randomBytes: 8 << 20);
        await workspace.BackUpAsync("--image", source);
        var disk = await CrashDisk.CreateAsync(workspace);
        var (random, history) = (new Random(1), new WriteHistory(File.ReadAllBytes(source)));
        var target = await ServedTarget.StartAsync(workspace, "disk/state", "latest", "--write-cache");

        for (var round = 0; round < (Tier.IsLong ? 50 : 4); round++)
        {
            using var initiator = target.LogIn();
            var (goal, seed) = (history.Flushes + random.Next(1, 20), random.Next());
            var writer = Task.Run(() => WriteUntilFailure(initiator, history, new(seed)));
            await Wait.UntilAsync(() => history.Flushes >= goal || writer.IsCompleted, "flushed writes");
            Assert.False(writer.IsCompleted, target.Program.Errors);

            var isPowerCut = round % 2 == 0;
            if (isPowerCut)
                disk.PowerOff();
            await target.Program.KillAsync();
            await writer;
            if (isPowerCut)
                await disk.PowerOnAsync();

            target = await ServedTarget.StartAsync(workspace, "disk/state", "latest", "--write-cache");
            (await workspace.RunAsync("qemu-img", "convert", "-f", "raw", target.Url(), workspace["copy"])).Succeeded();
            history.Check(File.ReadAllBytes(workspace["copy"]), round);
        }
    }

    private static void WriteUntilFailure(TestInitiator initiator, WriteHistory history, Random random)
    {
        try
        {
            while (true)
            {
                var (lba, value, kind) = (random.Next(Blocks), random.Next(1, 256), random.Next(8));
                history.Sending(lba, value);
                if (initiator.Exchange(initiator.Write(lba, value, fua: kind == 0)).Status != ScsiStatus.Good)
                    return;
                if (kind == 0)
                    history.Flushed(lba);
                if (kind == 1 && initiator.Run(Cdb10(0x35, 0, 0)).Status == ScsiStatus.Good)
                    history.FlushedAll();
            }
        }
        catch (IOException)
        {
            // The target was killed.
        }
    }

    /// <summary>What each block may hold after a crash: its flushed content, or any later write.</summary>
    private sealed class WriteHistory(byte[] durable)
    {
        private readonly Dictionary<int, List<int>> _unflushed = [];
        private volatile int _flushes;

        public int Flushes => _flushes;

        public void Sending(int lba, int value) => _unflushed[lba] = [.. _unflushed.GetValueOrDefault(lba, []), value];

        public void Flushed(int lba)
        {
            _unflushed.Remove(lba, out var values);
            Block(values![^1]).CopyTo(durable, lba * 512);
        }

        public void FlushedAll()
        {
            _unflushed.Keys.ToList().ForEach(Flushed);
            _flushes++;
        }

        public void Check(byte[] actual, int round)
        {
            for (var lba = 0; lba < Blocks; lba++)
            {
                var block = new ArraySegment<byte>(actual, lba * 512, 512);
                var isAllowed =
                    block.AsSpan().SequenceEqual(durable.AsSpan(lba * 512, 512))
                    || _unflushed.GetValueOrDefault(lba, []).Exists(value => block.SequenceEqual(Block(value)));
                if (!isAllowed)
                    Assert.Fail($"Block {lba} is wrong after round {round}.");
            }

            actual.CopyTo(durable, 0);
            _unflushed.Clear();
        }
    }
}
