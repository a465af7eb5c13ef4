using Holdfast.Protection.Backups;

namespace Holdfast.Protection.Tests.Backups;

[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class WalkersTests
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(1);

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(8)]
    public async Task Every_directory_is_walked_once_before_the_walk_ends(int count)
    {
        var walkers = new Walkers(count);
        var visits = new int[5000];

        await walkers.RunAsync(_ => WalkAsync(0), CancellationToken.None).WaitAsync(Timeout);

        Assert.All(visits, visited => Assert.Equal(1, visited));

        async ValueTask WalkAsync(int directory)
        {
            await Task.Yield();
            Interlocked.Increment(ref visits[directory]);
            foreach (var child in Enumerable.Range((directory * 7) + 1, 7).Where(child => child < visits.Length))
            {
                if (!walkers.TryHandOver(_ => WalkAsync(child)))
                    await WalkAsync(child);
            }
        }
    }

    [Fact]
    public async Task A_failure_cancels_the_other_walkers_and_is_thrown()
    {
        var walkers = new Walkers(4);

        var walk = walkers.RunAsync(
            async token =>
            {
                Assert.True(walkers.TryHandOver(_ => throw new IOException("vault failed")));
                await new TaskCompletionSource().Task.WaitAsync(token);
            },
            CancellationToken.None
        );

        await Assert.ThrowsAsync<IOException>(() => walk.WaitAsync(Timeout));
    }

    [Fact]
    public async Task A_full_file_queue_holds_the_walk_until_it_is_half_empty()
    {
        var queue = new FileQueue();
        var added = Enumerable.Range(0, FileQueue.Capacity).Select(_ => queue.AddAsync(default, default)).ToList();
        Assert.All(added[..^1], adding => Assert.True(adding.IsCompleted));

        for (var taken = 0; taken < FileQueue.Capacity / 2; taken++)
        {
            Assert.False(added[^1].IsCompleted);
            Assert.True(queue.TryTake(out _));
        }

        await added[^1].WaitAsync(Timeout);
    }
}
