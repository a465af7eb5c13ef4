using Holdfast.Cluster.Leases;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Roles;
using Holdfast.Store.Registry;
using Holdfast.Store.Tests.Memory;
using Microsoft.Extensions.Time.Testing;

namespace Holdfast.Store.Tests.Registry;

[Tier(Tier.Quick), Area(Area.Membership)]
public sealed class ClusterFeedTests : IAsyncLifetime
{
    private static readonly CancellationToken None = CancellationToken.None;
    private static readonly NodeName A = new("a");

    private static readonly LeaseRecord Lease = new()
    {
        Node = A, Incarnation = 1, Nonce = "1", Duration = TimeSpan.FromSeconds(1), Margin = TimeSpan.FromSeconds(1), State = LeaseState.Live, BootId = "boot",
    };

    private readonly CancellationTokenSource _over = new();
    private readonly MemoryClusterStore _store = new();
    private readonly ClusterFeed _feed;
    private readonly Task _following;

    public ClusterFeedTests()
    {
        _feed = new ClusterFeed(_store, new StillClock(), new FakeTimeProvider()); // The watch never times out: that would read everything again.
        _following = _feed.RunAsync(_over.Token);
    }

    public static TheoryData<LeaseRecord> MoreThanRenewed =>
    [
        Lease with { Incarnation = 2 }, Lease with { State = LeaseState.Closing }, Lease with { State = LeaseState.Ended }, Lease with { Duration = TimeSpan.FromSeconds(2) }, Lease with { BootId = "another" },
    ];

    public async Task InitializeAsync()
    {
        // What it reads when it begins to follow is news.
        for (var known = _feed.Current; _feed.Trouble is not null; known = _feed.Current) await _feed.WaitForChangeAsync(known, None);
        await WriteAsync(Lease);
    }

    public async Task DisposeAsync()
    {
        await _over.CancelAsync();
        await _following;
        await _store.DisposeAsync();
    }

    [Fact]
    public async Task Who_waits_for_news_is_not_woken_by_renewals()
    {
        var before = _feed.Current;
        var (change, news) = (_feed.WaitForChangeAsync(before, None), _feed.WaitForNewsAsync(before, None));

        await WriteAsync(Lease with { Nonce = "2", CopyMark = 7 });

        await change;
        Assert.NotSame(before, _feed.Current);
        Assert.False(news.IsCompleted);
        Assert.False(_feed.WaitForNewsAsync(before, None).IsCompleted);

        await WriteAsync(RegistryKeys.Placement(new("db")), Placement.Unplaced(new("db")), RegistryJson.Default.Placement);

        await news;
        await _feed.WaitForNewsAsync(before, None);
    }

    [Theory]
    [MemberData(nameof(MoreThanRenewed))]
    public async Task What_is_more_than_a_renewal_is_news(LeaseRecord next)
    {
        var before = _feed.Current;

        await WriteAsync(next);

        Assert.True(_feed.WaitForNewsAsync(before, None).IsCompletedSuccessfully);
    }

    [Fact]
    public async Task A_lease_that_was_over_is_not_renewed_but_new()
    {
        await WriteAsync(Lease with { State = LeaseState.Ended });
        var before = _feed.Current;

        await WriteAsync(Lease);

        Assert.True(_feed.WaitForNewsAsync(before, None).IsCompletedSuccessfully);
    }

    [Fact]
    public async Task What_is_no_lease_of_any_node_ends_nothing()
    {
        await WriteAsync(RegistryKeys.Leases + "No Node", Lease, RegistryJson.Default.LeaseRecord);

        Assert.False(_following.IsCompleted);
        Assert.Single(_feed.Current!.View.Leases);
    }

    private Task WriteAsync(LeaseRecord lease) => WriteAsync(RegistryKeys.Lease(A), lease, RegistryJson.Default.LeaseRecord);

    private async Task WriteAsync<T>(string key, T record, System.Text.Json.Serialization.Metadata.JsonTypeInfo<T> type) =>
        await _feed.SeeAsync(await _store.CommitAsync(new([], [new(key, RegistryJson.Encode(record, type))]), None), judged: null, None);

    [Fact]
    public async Task Catching_up_is_news_only_if_the_feed_was_behind()
    {
        var feed = new ClusterFeed(_store, new StillClock(), new FakeTimeProvider());
        await feed.CatchUpAsync(None);
        var before = feed.Current!;

        await feed.CatchUpAsync(None);
        Assert.Same(before, feed.Current);

        await WriteAsync(Lease with { Incarnation = 2 });
        await feed.CatchUpAsync(None);
        Assert.Equal((before.News + 1, 2L), (feed.Current!.News, feed.Current.View.Leases[A].Value.Incarnation));
    }

    [Fact]
    public async Task Callers_share_a_read_but_never_one_that_began_before_them()
    {
        await using var slow = new SlowReads(_store);
        var feed = new ClusterFeed(slow, new StillClock(), new FakeTimeProvider());
        var first = feed.RefreshSharedAsync(None);
        await WriteAsync(Lease with { Incarnation = 2 });
        var others = Enumerable.Range(0, 1000).Select(_ => feed.RefreshSharedAsync(None)).ToList();

        slow.Answer.SetResult();
        await Task.WhenAll([first, .. others]);

        Assert.Equal((2, 2L), (slow.Reads, feed.Current!.View.Leases[A].Value.Incarnation));
    }

    private sealed class SlowReads(IClusterStore store) : IClusterStore
    {
        public TaskCompletionSource Answer { get; } = new();

        public int Reads { get; private set; }

        public async Task<StoreView> ReadAsync(string prefix, CancellationToken cancellationToken)
        {
            Reads++;
            var view = await store.ReadAsync(prefix, cancellationToken);
            await Answer.Task;
            return view;
        }

        public Task<CommitOutcome> CommitAsync(StoreTransaction transaction, CancellationToken cancellationToken) =>
            store.CommitAsync(transaction, cancellationToken);

        public IAsyncEnumerable<StoreChange> WatchAsync(
            string prefix, long afterRevision, CancellationToken cancellationToken) =>
            store.WatchAsync(prefix, afterRevision, cancellationToken);

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }

    private sealed class StillClock : INodeClock
    {
        public ClockReading Now => default;
    }
}
