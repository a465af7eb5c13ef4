using System.Net;
using System.Net.Sockets;
using Holdfast.Store.Etcd;

namespace Holdfast.Store.Tests.Etcd;

/// <summary>Three members, and what happens to calls and watches when some of them go.</summary>
[Tier(Tier.Integration), Area(Area.Membership)]
public sealed class EtcdFailoverTests : IAsyncLifetime
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private readonly CancellationTokenSource _limit = new(Patience);
    private EtcdTestCluster _cluster = null!;
    private EtcdClusterStore _store = null!;

    private CancellationToken Limit => _limit.Token;

    /// <summary>Gets options with time-outs that outlast the test: a call that ends has not waited for one, however busy the machine is.</summary>
    private EtcdOptions WithoutTimeouts => _cluster.Options with { ReadTimeout = TimeSpan.FromHours(1), CommitTimeout = TimeSpan.FromHours(1) };

    public async Task InitializeAsync()
    {
        _cluster = await EtcdTestCluster.StartAsync(3, tls: false);
        _store = new EtcdClusterStore(_cluster.Options);
        await _store.MustCommitAsync(Transactions.Put("start", "1"));
    }

    public async Task DisposeAsync()
    {
        await _store.DisposeAsync();
        await _cluster.DisposeAsync();
        _limit.Dispose();
    }

    [Fact]
    public async Task When_the_preferred_member_is_killed_calls_go_on_through_another()
    {
        var follower = (await _cluster.LeaderAsync() + 1) % 3;
        await using var store = await PreferringAsync(follower);
        await store.MustCommitAsync(Transactions.Put("a", "1"));

        _cluster.Member(follower).Kill();
        var read = await store.ReadAsync("", Limit);
        var commit = await store.CommitAsync(Transactions.Put("a", "2"), Limit);

        Assert.Equal("1", read.Records["a"].Value.Text());
        Assert.IsType<CommitOutcome.Committed>(commit);
    }

    [Fact]
    public async Task A_read_waits_for_as_long_as_an_election_may_take()
    {
        var leader = await _cluster.LeaderAsync();
        await using var store = new EtcdClusterStore(_cluster.Options with { ReadTimeout = TimeSpan.FromMilliseconds(1) }) { LeaderChange = Patience };
        await CommitUntilKnownAsync(store, "a", "1");

        _cluster.Member(leader).Kill();

        Assert.Equal("1", (await store.ReadAsync("", Limit)).Records["a"].Value.Text());
    }

    [Fact]
    public async Task When_the_leader_is_killed_commits_through_a_survivor_go_on_right_after_the_election()
    {
        var leader = await _cluster.LeaderAsync();
        await using var store = await PreferringAsync((leader + 1) % 3);
        await store.MustCommitAsync(Transactions.Put("a", "1"));

        _cluster.Member(leader).Kill();
        await CommitUntilKnownAsync(store, "a", "2"); // What was forwarded to the dead leader is lost, and is not waited for.

        Assert.Equal("2", (await store.ReadAsync("", Limit)).Records["a"].Value.Text());
    }

    [Fact]
    public async Task A_frozen_preferred_member_is_avoided_and_used_again_when_it_thaws()
    {
        var follower = (await _cluster.LeaderAsync() + 1) % 3;
        await using var store = await PreferringAsync(follower);
        await store.MustCommitAsync(Transactions.Put("a", "1"));

        _cluster.Member(follower).Stop();
        var read = await store.ReadAsync("", Limit);
        await CommitUntilKnownAsync(store, "a", "2");
        var warm = await store.CommitAsync(Transactions.Put("a", "3"), Limit);
        _cluster.Member(follower).Continue();

        Assert.Equal("1", read.Records["a"].Value.Text());
        Assert.IsType<CommitOutcome.Committed>(warm);

        await PrefersAsync(store, _cluster.Clients[follower]);
        await store.MustCommitAsync(Transactions.Put("a", "4"));
    }

    [Fact]
    public async Task Heartbeats_pause_while_commits_arrive_and_resume_when_the_preferred_member_freezes()
    {
        var follower = (await _cluster.LeaderAsync() + 1) % 3;
        var options = _cluster.Options with { Endpoints = [_cluster.Clients[follower], _cluster.Clients[(follower + 1) % 3]], KeepWarmInterval = TimeSpan.FromHours(1) };
        await using var writer = new EtcdClusterStore(options);
        await using var endpoints = new EtcdEndpoints(options);
        var byAddress = endpoints.Ranked.ToDictionary(endpoint => endpoint.Channel.Address);
        var (preferred, spare) = (byAddress[options.Endpoints[0]], byAddress[options.Endpoints[1]]);
        await using var watch = new EtcdWatch(options, new(options.KeyPrefix), endpoints, () => 0).FollowAsync("", 0, Limit).GetAsyncEnumerator(Limit);
        while (spare.Health != EndpointHealth.Unchecked)
        {
            await CommitUntilKnownAsync(writer, "a", $"{Guid.NewGuid()}");
            Assert.True(await watch.MoveNextAsync());
        }

        _cluster.Member(follower).Stop();
        await Wait.UntilAsync(() => (preferred.Health, spare.Health) == (EndpointHealth.Down, EndpointHealth.Good), "both members are checked");

        Assert.Same(spare, endpoints.Ranked[0]);
    }

    [Fact]
    public async Task A_watch_on_a_killed_member_ends_and_goes_on_elsewhere_without_a_gap()
    {
        var follower = (await _cluster.LeaderAsync() + 1) % 3;
        await using var store = await PreferringAsync(follower);
        var start = (await store.ReadAsync("", Limit)).Revision;
        await using var watcher = new Watcher(store, "", start).Started();
        var first = await store.MustCommitAsync(Transactions.Put("a", "1"));
        Assert.Equal(first, (await watcher.NextChangeAsync()).Revision);
        watcher.Started();

        _cluster.Member(follower).Kill();
        await Assert.ThrowsAsync<StoreUnavailableException>(watcher.NextChangeAsync);
        var second = await store.MustCommitAsync(Transactions.Put("a", "2"));
        await using var again = new Watcher(store, "", first);

        Assert.Equal(second, (await again.NextChangeAsync()).Revision);
    }

    [Fact]
    public async Task A_watch_on_a_member_that_falls_silent_ends()
    {
        var follower = (await _cluster.LeaderAsync() + 1) % 3;
        await using var store = await PreferringAsync(follower);
        await using var watcher = new Watcher(store, "", (await store.ReadAsync("", Limit)).Revision).Started();
        var first = await store.MustCommitAsync(Transactions.Put("a", "1"));
        Assert.Equal(first, (await watcher.NextChangeAsync()).Revision);
        watcher.Started();

        _cluster.Member(follower).Stop();
        var lost = await Assert.ThrowsAsync<StoreUnavailableException>(watcher.NextChangeAsync);
        _cluster.Member(follower).Continue();

        Assert.Contains("unresponsive", lost.Message, StringComparison.Ordinal); // Not only by the slower HTTP/2 ping.
    }

    [Fact]
    public async Task An_idle_watch_is_not_mistaken_for_a_dead_one()
    {
        await using var store = new EtcdClusterStore(_cluster.Options with { WatchProbeInterval = TimeSpan.FromMilliseconds(50) });
        await using var watcher = new Watcher(store, "", (await store.ReadAsync("", Limit)).Revision).Started();

        await Task.Delay(TimeSpan.FromSeconds(4), TimeProvider.System); // Idleness is the thing tested: eighty probes long.
        var written = await store.MustCommitAsync(Transactions.Put("a", "1"));

        Assert.Equal(written, (await watcher.NextChangeAsync()).Revision);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Without_quorum_everything_says_so_and_works_again_when_it_is_back(bool freeze)
    {
        var start = (await _store.ReadAsync("", Limit)).Revision;
        await using var watcher = new Watcher(_store, "", start).Started();
        await _store.MustCommitAsync(Transactions.Put("a", "1"));
        await watcher.NextChangeAsync();
        watcher.Started();

        foreach (var index in new[] { 1, 2 })
        {
            if (freeze)
            {
                _cluster.Member(index).Stop();
            }
            else
            {
                _cluster.Member(index).Kill();
            }
        }

        await Assert.ThrowsAsync<StoreUnavailableException>(() => _store.ReadAsync("", Limit));
        await Assert.ThrowsAsync<StoreUnavailableException>(watcher.NextChangeAsync);
        // A commit that timed out can still take effect after the last one below, so it writes another key.
        var commit = await _store.CommitAsync(Transactions.Put("b", "2"), Limit);

        Assert.IsType<CommitOutcome.Unknown>(commit);

        foreach (var index in new[] { 1, 2 })
        {
            if (freeze)
            {
                _cluster.Member(index).Continue();
            }
            else
            {
                _cluster.StartMember(index);
            }
        }

        await _cluster.ReadyAsync();
        await CommitUntilKnownAsync(_store, "a", "3");
        Assert.Equal("3", (await _store.ReadAsync("", Limit)).Records["a"].Value.Text());
    }

    [Fact]
    public async Task With_no_member_at_all_a_commit_is_unknown_and_a_read_unavailable()
    {
        var ports = EtcdTestCluster.FreePorts(2);
        await using var store = new EtcdClusterStore(_cluster.Options with { CommitTimeout = TimeSpan.FromHours(1), Endpoints = [.. ports.Select(port => new Uri($"http://127.0.0.1:{port}"))] });

        var commit = await store.CommitAsync(Transactions.Put("a", "1"), Limit);

        Assert.IsType<CommitOutcome.Unknown>(commit);
        await Assert.ThrowsAsync<StoreUnavailableException>(() => store.ReadAsync("", Limit));
        await using var watcher = new Watcher(store, "", 1);
        await Assert.ThrowsAsync<StoreUnavailableException>(watcher.NextAsync);
    }

    [Fact]
    public async Task An_unreachable_member_does_not_hold_up_calls_to_the_others()
    {
        // A listener whose queue is full lets every further attempt go unanswered, as a machine without power does.
        using var deaf = new TcpListener(IPAddress.Loopback, 0);
        deaf.Start(backlog: 0);
        using var queued = new TcpClient();
        await queued.ConnectAsync((IPEndPoint)deaf.LocalEndpoint, Limit);
        await using var store = new EtcdClusterStore(WithoutTimeouts with { Endpoints = [new Uri($"http://{deaf.LocalEndpoint}"), .. _cluster.Clients] });

        await CommitUntilKnownAsync(store, "a", "1");
        var read = await store.ReadAsync("", Limit);

        Assert.Equal("1", read.Records["a"].Value.Text());
    }

    private async Task<EtcdClusterStore> PreferringAsync(int index)
    {
        var store = new EtcdClusterStore(WithoutTimeouts with { Endpoints = [_cluster.Clients[index], .. _cluster.Clients.RemoveAt(index)] });
        await PrefersAsync(store, _cluster.Clients[index]);
        return store;
    }

    // After a heartbeat that was answered: before, a store only hopes that its endpoints are well.
    private static async Task PrefersAsync(EtcdClusterStore store, Uri endpoint)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(20));
        await store.ReadAsync("", limit.Token);
        await Wait.UntilAsync(() => store.Prefers(endpoint), $"a preference for {endpoint}", TimeSpan.FromSeconds(20));
    }

    // What a caller does: after Unknown it looks, and tries again if it did not happen.
    private async Task<long> CommitUntilKnownAsync(EtcdClusterStore store, string key, string value)
    {
        while (true)
        {
            if (await store.CommitAsync(Transactions.Put(key, value), Limit) is CommitOutcome.Committed committed)
            {
                return committed.Revision;
            }

            await Task.Yield();
        }
    }
}
