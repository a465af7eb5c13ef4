using Holdfast.Store.Tests.Memory;
using Microsoft.Extensions.Time.Testing;
using static Holdfast.Store.Tests.Transactions;

namespace Holdfast.Store.Tests;

[Tier(Tier.Quick), Area(Area.Membership)]
public sealed class RetryingStoreTests : IDisposable
{
    private static readonly StoreTransaction Create = Writes(("roles/a", "1"), ("owners/a", "2")).If("roles/a", 0);

    private readonly FakeTimeProvider _time = new();
    private readonly FlakyStore _flaky = new();

    public void Dispose() => _flaky.DisposeAsync().AsTask().Wait();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_unanswered_commit_takes_effect_once_and_succeeds(bool arrives)
    {
        (_flaky.Failures, _flaky.Arrives) = (3, arrives);

        var outcome = await CommitAsync(Create);

        var view = await _flaky.Inner.ReadAsync("", default);
        Assert.Equal(new CommitOutcome.Committed(view.Revision), outcome);
        Assert.Equal([view.Revision, view.Revision], view.Records.Values.Select(record => record.Revision));
    }

    [Fact]
    public async Task An_unanswered_deletion_succeeds()
    {
        var revision = await _flaky.Inner.MustCommitAsync(Put("roles/a", "1"));
        (_flaky.Failures, _flaky.Arrives) = (1, true);

        var outcome = await CommitAsync(Writes(("roles/a", null)).If("roles/a", revision));

        Assert.Equal(new CommitOutcome.Committed(revision + 1), outcome);
    }

    [Fact]
    public async Task A_conflict_after_an_unanswered_commit_stays_unknown()
    {
        await _flaky.Inner.MustCommitAsync(Writes(("roles/a", "other"), ("owners/a", "2")));
        _flaky.Failures = 1;

        Assert.IsType<CommitOutcome.Unknown>(await CommitAsync(Create));
    }

    [Theory]
    [InlineData("placements/a", "1", true)]
    [InlineData("placements/a", "other", false)]
    [InlineData("placements/b", "1", false)]
    [InlineData("owners/a", "1", false)]
    public async Task Only_the_placement_of_a_new_role_may_have_changed_since(string key, string role, bool isFound)
    {
        var revision = await _flaky.Inner.MustCommitAsync(Writes(("roles/a", role), (key, "unplaced")));
        await _flaky.Inner.MustCommitAsync(Put(key, "assigned"));
        _flaky.Failures = 1;

        var outcome = await CommitAsync(Writes(("roles/a", "1"), (key, "unplaced")).If("roles/a", 0).If(key, 0));

        Assert.Equal<CommitOutcome>(
            isFound ? new CommitOutcome.Committed(revision) : new CommitOutcome.Unknown("No answer."),
            outcome
        );
    }

    [Fact]
    public async Task A_value_that_was_already_stored_does_not_prove_a_commit()
    {
        var revision = await _flaky.Inner.MustCommitAsync(Writes(("roles/a", "1"), ("owners/a", "2")));
        _flaky.Failures = 1;

        var outcome = await CommitAsync(Put("roles/a", "1").If("roles/a", revision).If("owners/a", 0));

        Assert.IsType<CommitOutcome.Unknown>(outcome);
    }

    [Fact]
    public async Task A_commit_that_could_take_effect_twice_is_not_retried()
    {
        _flaky.Failures = 1;

        Assert.IsType<CommitOutcome.Unknown>(await CommitAsync(Put("roles/a", "1").If("owners/a", 0)));
        Assert.Empty((await _flaky.Inner.ReadAsync("", default)).Records);
    }

    [Fact]
    public async Task A_read_waits_for_a_short_stall()
    {
        await _flaky.Inner.MustCommitAsync(Create);
        _flaky.Failures = 3;

        var view = await RunAsync(store => store.ReadAsync("roles/", default));

        Assert.Equal(["roles/a"], view.Records.Keys);
    }

    [Fact]
    public async Task A_store_that_stays_down_is_reported()
    {
        _flaky.Failures = int.MaxValue;

        Assert.IsType<CommitOutcome.Unknown>(await CommitAsync(Create));
        await Assert.ThrowsAsync<StoreUnavailableException>(() => RunAsync(store => store.ReadAsync("", default)));
    }

    private Task<CommitOutcome> CommitAsync(StoreTransaction transaction) =>
        RunAsync(store => store.CommitAsync(transaction, default));

    /// <summary>Without a synchronization context, each retry runs inside the call that advances the clock.</summary>
    private Task<T> RunAsync<T>(Func<IClusterStore, Task<T>> action) =>
        Task.Run(() =>
        {
            var running = action(new RetryingStore(_flaky, _time));
            while (!running.IsCompleted)
                _time.Advance(TimeSpan.FromMilliseconds(100));
            return running;
        });

    private sealed class FlakyStore : IClusterStore
    {
        public MemoryClusterStore Inner { get; } = new();

        /// <summary>How many more calls get no answer.</summary>
        public int Failures { get; set; }

        /// <summary>Whether an unanswered commit reaches the store.</summary>
        public bool Arrives { get; set; }

        public Task<StoreView> ReadAsync(string prefix, CancellationToken cancellationToken) =>
            Failures-- > 0
                ? throw new StoreUnavailableException("No answer.")
                : Inner.ReadAsync(prefix, cancellationToken);

        public async Task<CommitOutcome> CommitAsync(StoreTransaction transaction, CancellationToken cancellationToken)
        {
            if (Failures-- <= 0)
                return await Inner.CommitAsync(transaction, cancellationToken);
            if (Arrives)
                await Inner.CommitAsync(transaction, cancellationToken);
            return new CommitOutcome.Unknown("No answer.");
        }

        public IAsyncEnumerable<StoreChange> WatchAsync(
            string prefix,
            long afterRevision,
            CancellationToken cancellationToken
        ) => Inner.WatchAsync(prefix, afterRevision, cancellationToken);

        public ValueTask DisposeAsync() => Inner.DisposeAsync();
    }
}
