using Holdfast.Blocks.Tests.Support;

namespace Holdfast.Blocks.Tests.Hydration;

/// <summary>The target is on an ext4 that is shut down without flushing, which drops all unsynced data.</summary>
[Tier(Tier.Integration), Area(Area.Instant)]
public sealed class PowerCutTests
{
    private const int Files = 24;
    private const int CutsPerRestore = 5;
    private const int BlockBytes = 4096;

    [RootFact]
    [Slow]
    public async Task Power_cuts_during_hydration_lose_no_flushed_change()
    {
        using var lab = await InstantLab.BackedUpAsync([.. Enumerable.Repeat(2 << 20, Files)]);
        var disk = await CreateDiskAsync(lab);
        var model = lab.Workspace["model"];
        for (var seed = 0; seed < (Tier.IsLong ? 50 / CutsPerRestore : 1); seed++)
        {
            var random = new Random(seed);
            await lab.ShellAsync($"""rm -rf "$2" '{model}'; cp -a "$1" '{model}'""");
            var server = await lab.StartAsync("6M");
            for (var cut = Tier.IsLong ? 0 : 2; cut < CutsPerRestore; cut++)
            {
                var acknowledged = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
                var (count, delay, choices) = (random.Next(2, 12), random.Next(60), new Random(random.Next()));
                var writing = Task.Run(() => WriteUntilFailure(lab, model, choices, count, acknowledged));
                Assert.Same(acknowledged.Task, await Task.WhenAny(acknowledged.Task, writing));
                await Task.Delay(TimeSpan.FromMilliseconds(delay), TimeProvider.System);
                await CutAsync(lab, disk, server, writing);

                server = await lab.StartAsync(cut + 1 < CutsPerRestore ? "6M" : InstantLab.Unlimited);
                Settle(lab, model, await writing, seed);
            }

            await lab.FinishAsync(server);
            await lab.ShellAsync($"""diff -r '{model}' "$2" """);
        }
    }

    [RootFact]
    public async Task A_truncation_or_deletion_that_a_power_cut_undoes_leaves_no_zeroes()
    {
        using var lab = await InstantLab.BackedUpAsync(1 << 20, 1 << 20, 1 << 20, 100);
        var disk = await CreateDiskAsync(lab);
        var server = await lab.StartAsync(InstantLab.Paused);
        await lab.ShellAsync("""cd "$2"; touch f0 f1 f2; sync f0 f1 f2; : > f0; rm f1; cat f2 > /dev/null""");

        // A bind mount shows what FUSE hides. Only f3 still has its link after a checkpoint.
        await lab.ShellAsync("""cd "$1/.."; mkdir view; mount --bind disk view""");
        var links = Directory.GetDirectories(lab.Workspace["view/target/.holdfast-instant"], "links-*").Single();
        await Wait.UntilAsync(() => Directory.GetFiles(links).Length == 1, "a checkpoint");
        await lab.ShellAsync("""umount "$1/../view" """);
        await CutAsync(lab, disk, server, Task.CompletedTask);
        await lab.FinishAsync(await lab.StartAsync(InstantLab.Unlimited));

        await lab.ShellAsync("""cd "$2"; for f in *; do [ ! -s $f ] || cmp $f "$1/$f"; done; cmp f2 "$1/f2" """);
    }

    [RootFact]
    public async Task A_closed_file_survives_a_power_cut()
    {
        using var lab = await InstantLab.BackedUpAsync(50_000, 100);
        var disk = await CreateDiskAsync(lab);
        var server = await lab.StartAsync(InstantLab.Paused);
        await lab.ShellAsync("""cd "$2"; mkdir new; cp "$1/f0" new/copy; echo more >> f1""");

        await CutAsync(lab, disk, server, Task.CompletedTask);
        await lab.FinishAsync(await lab.StartAsync(InstantLab.Unlimited));

        await lab.ShellAsync("""cd "$2"; cmp "$1/f0" new/copy; echo more | cat "$1/f1" - | cmp - f1""");
    }

    // A close does not cover the directories and links that the restore creates after its last file.
    [RootFact]
    public async Task A_restore_onto_FUSE_survives_a_power_cut()
    {
        using var lab = await InstantLab.CreateAsync(50_000);
        await lab.ShellAsync("""cd "$1"; mkdir -m 751 empty; ln f0 link""");
        await lab.Workspace.BackUpAsync(lab.Source);
        var disk = await CreateDiskAsync(lab);
        var server = await lab.StartAsync(InstantLab.Paused);
        (
            await lab.Workspace.HoldfastAsync("restore", $"latest:{lab.Source}", "--target", $"{lab.Target}/a/b")
        ).Succeeded();

        await CutAsync(lab, disk, server, Task.CompletedTask);
        await lab.FinishAsync(await lab.StartAsync(InstantLab.Unlimited));

        await lab.ShellAsync("""cd "$2/a/b"; diff -r "$1" .; test "$(stat -c %a empty)" = 751""");
    }

    private static Task<CrashDisk> CreateDiskAsync(InstantLab lab)
    {
        lab.Target = lab.Workspace["disk/target"];
        return CrashDisk.CreateAsync(lab.Workspace);
    }

    private static async Task CutAsync(InstantLab lab, CrashDisk disk, TestProcess server, Task users)
    {
        disk.PowerOff();
        await server.KillAsync();
        await users;

        // Nothing is mounted if hydration was complete at the start.
        await lab.ShellAsync("""umount --lazy --no-canonicalize "$2" || true""");
        await disk.PowerOnAsync();
    }

    /// <summary>Returns the operation that was not acknowledged.</summary>
    private static FileOperation WriteUntilFailure(
        InstantLab lab,
        string model,
        Random random,
        int count,
        TaskCompletionSource acknowledged
    )
    {
        while (true)
        {
            // A mapping of a dead mount would end this process with SIGBUS.
            var operation = FileOperation.Choose(random, model, Files + 2);
            if (operation.Kind == OperationKind.WriteMapped)
                continue;
            try
            {
                operation.Apply(lab.Target, flush: true);
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException)
            {
                return operation;
            }

            operation.Apply(model, flush: false);
            if (--count == 0)
                acknowledged.SetResult();
            Thread.Sleep(3);
        }
    }

    /// <summary>Checks that each byte of an interrupted operation is old or new, and completes the operation.</summary>
    private static void Settle(InstantLab lab, string model, FileOperation operation, int seed)
    {
        var (namesBefore, before) = (InstantLab.Names(model), Read(model, operation.Name));
        operation.Apply(model, flush: false);
        var (after, found) = (Read(model, operation.Name), Read(lab.Target, operation.Name));
        if (operation.Kind >= OperationKind.Rename)
        {
            if (InstantLab.Names(lab.Target).SequenceEqual(namesBefore))
                operation.Apply(lab.Target, flush: true);
            return;
        }

        Assert.InRange(found.Length, Math.Min(before.Length, after.Length), Math.Max(before.Length, after.Length));

        // ext4 zeroes the rest of the last block in place, and may write it before the journal has the new size.
        var blockEnd = (after.Length + BlockBytes - 1) / BlockBytes * BlockBytes;
        if (operation.Kind == OperationKind.Truncate)
            Array.Resize(ref after, blockEnd);
        for (var at = 0; at < found.Length; at++)
        {
            if (found[at] != (at < before.Length ? before[at] : 0) && (at >= after.Length || found[at] != after[at]))
                Assert.Fail($"Seed {seed}: byte {at} is neither old nor new after {operation}.");
        }

        operation.Apply(lab.Target, flush: true);
    }

    private static byte[] Read(string directory, string name) =>
        File.Exists(Path.Join(directory, name)) ? File.ReadAllBytes(Path.Join(directory, name)) : [];
}
