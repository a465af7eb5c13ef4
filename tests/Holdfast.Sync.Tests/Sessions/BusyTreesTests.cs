using Holdfast.Sync.Model;
using Holdfast.Sync.Sessions;
using Holdfast.Sync.Tests.Support;

namespace Holdfast.Sync.Tests.Sessions;

/// <summary>The simulation's kind of edits, against real endpoints and watchers.</summary>
[Tier(Tier.Quick), Area(Area.Sync)]
public sealed class BusyTreesTests
{
    private static readonly string[] Names = ["x", "x.y", "z"];

    [Theory]
    [InlineData(SyncRule.MultiWay)]
    [InlineData(SyncRule.Mirror)]
    public async Task Three_watched_trees_converge_after_colliding_edits(SyncRule rule)
    {
        for (var seed = 1; seed <= (Tier.IsLong ? 12 : 1); seed++)
        {
            using var sync = new SyncFixture();
            TestTree[] trees = [sync.A, sync.B, sync.C];
            var options = sync.Options(rule, trees);
            await using var watch = new RunningSync(options with { Brake = options.Brake with { Enabled = false } });
            await watch.UntilAsync(SyncState.Idle);

            var random = new Random(seed);
            for (var i = 0; i < 200; i++)
            {
                Edit(trees[random.Next(trees.Length)], random);
                await Task.Delay(TimeSpan.FromMilliseconds(random.Next(8)), TimeProvider.System);
            }

            await watch.UntilAsync(
                () => watch.Status is { State: SyncState.Idle, FailedPaths: 0 } && AreEqual(trees),
                $"equal trees with seed {seed}"
            );
        }
    }

    private static void Edit(TestTree tree, Random random)
    {
        var (path, other, action, seed) = (RandomPath(), RandomPath(), random.Next(8), random.Next());
        try
        {
            if (action < 4)
                tree.WriteRandom(path, action < 2 ? 10 : 50_000, seed);
            else if (action < 6)
                tree.Move(path, other);
            else
                tree.Delete(path);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // The path is missing or of another kind.
        }

        string RandomPath() => string.Join('/', random.GetItems(Names, random.Next(1, 4)));
    }

    private static bool AreEqual(TestTree[] trees)
    {
        try
        {
            return Array.TrueForAll(trees, tree => tree.List().SequenceEqual(trees[0].List()));
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}
