using Holdfast.Store.Etcd;

namespace Holdfast.Store.Tests.Etcd;

[Tier(Tier.Integration), Area(Area.Membership)]
public sealed class PendingCommitTests(OneMember fixture) : IClassFixture<OneMember>
{
    [Fact]
    public async Task A_slow_first_commit_on_a_connection_is_not_taken_for_a_leader_change()
    {
        var slowCommit = Task.Delay(TimeSpan.FromSeconds(2), TimeProvider.System);

        Assert.Null(await WatchAsync(slowCommit, sentInTerm: 0));
    }

    [Fact]
    public async Task A_commit_from_an_earlier_term_is_given_up() =>
        Assert.Equal(
            "the leader changed during the commit",
            await WatchAsync(new TaskCompletionSource().Task, sentInTerm: 1)
        );

    [Fact]
    public async Task A_member_may_pause_for_the_commit_time_of_the_profile()
    {
        await using var cluster = await EtcdTestCluster.StartAsync(1, tls: false);
        var options = cluster.Patient with { HeartbeatTimeout = TimeSpan.FromMilliseconds(1) };
        await using var store = new EtcdClusterStore(options) { CommitTime = options.CommitTimeout };

        cluster.Member(0).Stop();
        var commit = store.CommitAsync(Transactions.Put("a", "1"), default);
        Thread.Sleep(300); // The pause. A busy thread pool must not prolong it until the connection is dropped.
        cluster.Member(0).Continue();

        Assert.IsType<CommitOutcome.Committed>(await commit);
    }

    private async Task<string?> WatchAsync(Task commit, ulong sentInTerm)
    {
        var options = fixture.Cluster.Patient;
        using var endpoint = new EtcdEndpoint(options.Endpoints[0], options);
        return await PendingCommit.HopelessAsync(commit, endpoint, sentInTerm, options.HeartbeatTimeout, default);
    }
}
