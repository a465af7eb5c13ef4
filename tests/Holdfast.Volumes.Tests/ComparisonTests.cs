namespace Holdfast.Volumes.Tests;

[Tier(Tier.Integration), Area(Area.VolumeCampaigns)]
public sealed class ComparisonTests
{
    public static TheoryData<string, int> Seeds
    {
        get
        {
            var seeds = new TheoryData<string, int>();
            for (var seed = 0; seed < (Tier.IsLong ? 8 : 2); seed++)
                seeds.Add(seed % 2 == 0 ? "ext4" : "xfs", seed);
            return seeds;
        }
    }

    /// <summary>The operations follow from the seed. Which of them a fault interrupts depends on timing.</summary>
    [RootTheory]
    [MemberData(nameof(Seeds))]
    [Slow]
    public async Task Random_operations_on_three_nodes_match_a_local_file_system_through_faults(
        string fileSystem,
        int seed
    )
    {
        await using var lab = await VolumeLab.StartAsync(nodes: 3, fileSystem, maxCacheWeight: 100 << seed);
        await lab.DelegateEagerlyAsync();
        await using var local = await TestDisk.CreateAsync(fileSystem);
        await lab.RunAsync($"mkdir a/tree {local.Path}/tree");

        Task CompareAsync(CancellationToken enough) =>
            Shell.InBackground(() =>
            {
                using var expected = new RandomUser(seed, [.. lab.Nodes.Select(_ => $"{local.Path}/tree")]);
                using var actual = new RandomUser(seed, [.. lab.Nodes.Select(node => node["tree"])]);
                for (var step = 0; step < 3000 || !enough.IsCancellationRequested; step++)
                    Assert.Equal($"{step}, {expected.Step()}", $"{step}, {actual.Step()}");
            });
        await lab.InjectDuringAsync(faults: 8, seed, meanPauseMilliseconds: 200, CompareAsync);

        await lab.RunAsync($"diff -r --no-dereference b/tree {local.Path}/tree");
    }
}
