namespace Holdfast.Blocks.Tests.Hydration;

[Tier(Tier.Integration), Area(Area.Instant)]
public sealed class HydrationModelTests
{
    private const int Names = 20;

    [RootFact]
    [Slow]
    public async Task Random_changes_give_the_same_files_as_in_a_plain_directory_despite_kills()
    {
        for (var seed = 1; seed <= (Tier.IsLong ? 5 : 1); seed++)
        {
            var random = new Random(seed);
            int[] sizes = [0, 1, 70_000, .. Enumerable.Range(0, Names - 5).Select(_ => random.Next(1 << 20, 5 << 20))];
            using var lab = await InstantLab.BackedUpAsync(sizes);
            foreach (var rate in (string[])[InstantLab.Paused, "8M", InstantLab.Paused, "40M"])
            {
                var server = await lab.StartAsync(rate);
                for (var step = 0; step < 30; step++)
                    Step(lab, random, seed);

                // Nothing was flushed, but a kill must not undo what the server has acknowledged either.
                await server.KillAsync();
            }

            await lab.FinishAsync(await lab.StartAsync(InstantLab.Unlimited));
            await lab.AssertSameContentAsync();
        }
    }

    [RootFact]
    [Slow]
    public async Task Fio_verifies_its_writes_during_and_after_hydration()
    {
        using var lab = await InstantLab.BackedUpAsync(16 << 20, 16 << 20);
        const string Fio = """
            fio --directory="$2" --size=16M --io_size=4M --rw=randwrite --bs=8k --verify=crc32c --verify_state_save=0 \
            """;
        const string Jobs =
            " --name=a --filename=f0 --fsync=64 --name=b --filename=f1 --direct=1 --ioengine=libaio --iodepth=8";
        var server = await lab.StartAsync("32M");

        await lab.ShellAsync($"{Fio}\n{Jobs}");
        await lab.FinishAsync(server);

        await lab.ShellAsync($"{Fio}\n--verify_only{Jobs}");
    }

    private static void Step(InstantLab lab, Random random, int seed)
    {
        var operation = FileOperation.Choose(random, lab.Source, Names);
        operation.Apply(lab.Source, flush: false);
        operation.Apply(lab.Target, flush: false);

        var names = InstantLab.Names(lab.Source);
        Assert.Equal(names, InstantLab.Names(lab.Target));
        var name = random.Next(3) > 0 && names.Contains(operation.Name) ? operation.Name : random.GetItems(names, 1)[0];
        var offset = Math.Max(0, operation.Offset - 5000);
        Assert.True(
            Read(lab.Source, name, offset).SequenceEqual(Read(lab.Target, name, offset)),
            $"Seed {seed}: {name} differs after {operation}."
        );
    }

    private static ReadOnlySpan<byte> Read(string directory, string name, long offset)
    {
        using var file = File.OpenHandle(Path.Join(directory, name));
        var buffer = new byte[20_000];
        return buffer.AsSpan(0, RandomAccess.Read(file, buffer, offset));
    }
}
