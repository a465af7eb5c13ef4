using System.Globalization;
using Holdfast.Protection.Tests.Machines;
using Holdfast.Protection.VolumeSnapshots;

namespace Holdfast.Protection.Tests.VolumeSnapshots;

/// <summary>Snapshots of two real btrfs file systems.</summary>
[Tier(Tier.Integration), Area(Area.Backup)]
public sealed class FrozenSnapshotsTests : IDisposable
{
    private readonly LoopVolume _data = LoopVolume.Btrfs();
    private readonly LoopVolume _wal = LoopVolume.Btrfs();

    public void Dispose()
    {
        _wal.Dispose();
        _data.Dispose();
    }

    [RootFact]
    public async Task Records_that_are_written_to_both_disks_in_turn_are_in_order()
    {
        using var freezer = new ToolFreezer(_data.Mount, _wal.Mount);
        using var stop = new CancellationTokenSource();
        var written = 0;
        var writer = Task.Factory.StartNew(
            () =>
            {
                for (; !stop.IsCancellationRequested; written++)
                {
                    File.AppendAllText(RecordsIn(_wal.Mount), "x");
                    File.AppendAllText(RecordsIn(_data.Mount), "x");
                }
            },
            CancellationToken.None,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default
        );
        try
        {
            await Wait.UntilAsync(() => written > 0, "the first record");
            await using var held = await TakeAsync(freezer);

            Assert.True(held.IsOneInstant, held.WhyLive);
            var lengths = held.Sources.Select(source => new FileInfo(RecordsIn(source.ReadFrom)).Length).ToList();
            Assert.InRange(lengths[1] - lengths[0], 0, 1);
        }
        finally
        {
            await stop.CancelAsync();
            freezer.Dispose();
            await writer;
        }

        Assert.Empty(Leftovers());
    }

    [RootFact]
    public async Task A_snapshot_is_taken_again_if_its_disk_changed_before_it_was_frozen()
    {
        var writes = 0;
        using var freezer = new ToolFreezer(_data.Mount, _wal.Mount)
        {
            BeforeFreezing = mount =>
            {
                if (mount == _wal.Mount && writes < 2)
                    File.WriteAllText(RecordsIn(mount), (++writes).ToString(CultureInfo.InvariantCulture));
            },
        };

        await using var held = await TakeAsync(freezer);

        Assert.True(held.IsOneInstant, held.WhyLive);
        Assert.Equal("2", await File.ReadAllTextAsync(RecordsIn(held.Sources[1].ReadFrom)));
        Assert.Equal(2, Leftovers().Count);
    }

    [RootFact]
    public async Task A_freeze_that_ended_before_the_last_snapshot_gives_no_instant()
    {
        using var freezer = new ToolFreezer(_data.Mount, _wal.Mount) { Expires = true };

        await using var held = await TakeAsync(freezer);

        Assert.Equal((false, true, true), (held.IsOneInstant, held.FreezeFailed, held.IsHeld));
        Assert.Equal(2, Leftovers().Count);
    }

    [RootFact]
    public async Task Only_one_snapshot_is_an_instant_without_a_freeze_of_all_volumes()
    {
        using var plain = LoopVolume.Ext4();
        using var partial = new ToolFreezer(_data.Mount, plain.Mount);

        Assert.True(await IsOneInstantAsync(null, _data.Mount));
        Assert.False(await IsOneInstantAsync(null, _data.Mount, _wal.Mount));
        Assert.False(await IsOneInstantAsync(partial, _data.Mount, _wal.Mount));
        Assert.False(await IsOneInstantAsync(partial, _data.Mount, plain.Mount));
        Assert.Equal(0, partial.Freezes);

        async Task<bool> IsOneInstantAsync(IDiskFreezer? freezer, params string[] paths)
        {
            await using var held = await TakeAsync(freezer, paths);
            return held.IsOneInstant;
        }
    }

    [RootFact]
    public async Task A_disk_that_is_mounted_in_another_is_part_of_the_instant()
    {
        var inner = Directory.CreateDirectory(Path.Combine(_data.Mount, "wal")).FullName;
        LoopVolume.Run("mount", "--bind", _wal.Mount, inner);
        try
        {
            using var freezer = new ToolFreezer(_data.Mount, inner);

            await using var held = await TakeAsync(freezer, [_data.Mount, inner]);

            Assert.True(held.IsOneInstant, held.WhyLive);
        }
        finally
        {
            LoopVolume.UnmountWhenIdle(inner);
        }
    }

    private static string RecordsIn(string directory) => Path.Combine(directory, "records");

    private List<string> Leftovers() =>
        [
            .. Directory.GetDirectories(_data.Mount, ".holdfast.*"),
            .. Directory.GetDirectories(_wal.Mount, ".holdfast.*"),
        ];

    private Task<HeldTrees> TakeAsync(IDiskFreezer? freezer, string[]? paths = null) =>
        HeldTrees.TakeAsync(
            paths ?? [_data.Mount, _wal.Mount],
            [],
            TreeSource.Auto,
            "job",
            "1",
            _ => { },
            TimeProvider.System,
            default,
            new(UsesLvm: true, freezer)
        );
}
