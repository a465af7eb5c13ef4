using System.Collections.Immutable;
using Holdfast.Cluster;
using Holdfast.Cluster.Leases;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;

namespace Holdfast.Store.Registry;

/// <summary>What this node knows of the store at one moment: one cut, and when it first saw each lease as it is in that cut.</summary>
public sealed record FeedState(string StoreId, ClusterView View, ImmutableDictionary<NodeName, LeaseObservation> Sightings)
{
    /// <summary>Gets a number that another state has too when nothing happened between them but that live nodes renewed and database members advanced.</summary>
    public long News { get; init; }
}

/// <summary>
/// Follows the store with one watch over its root (leases rule 8). When the watch breaks it reads afresh and goes on; what it
/// knew stays readable meanwhile, because an old view can only lose a compare-and-swap, never win one.
/// </summary>
public sealed class ClusterFeed(IClusterStore store, INodeClock clock, TimeProvider time)
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(50);
    private const int QuickRetries = 20; // As many as an election may need; who is cut off for longer does not ask for everything twenty times a second.
    private static readonly TimeSpan LongRetryDelay = TimeSpan.FromMilliseconds(500);

    /// <summary>How long the watch may take to bring what a commit was answered with.</summary>
    private static readonly TimeSpan WatchDelay = TimeSpan.FromMilliseconds(50);

    private static readonly TimeSpan OutgrownDelay = TimeSpan.FromSeconds(5);
    private readonly Lock _gate = new();
    private readonly RecurringSignal _changed = new();
    private readonly RecurringSignal _news = new();
    private CancellationTokenSource _resync = new();
    private long _lastNews;
    private readonly RecurringSignal _sharedReadEnded = new();
    private (long Begun, long Ended, long Succeeded) _sharedReads;

    /// <summary>Gets the present state; null until the first read succeeded.</summary>
    public FeedState? Current { get; private set; }

    /// <summary>Gets the revision up to which everything was received.</summary>
    public long Position { get; private set; }

    /// <summary>Gets what is wrong with the connection; null while the watch is up.</summary>
    public string? Trouble { get; private set; } = "not connected yet";

    /// <summary>Gets why this build cannot read the store (any more): its records have a newer format. Null while it can. It stays so until another build runs here.</summary>
    public HoldfastException? Outgrown { get; private set; }

    /// <summary>Raised when the store is another one, or went back: the incarnation must end (leases rule 17). <see cref="Current"/> still is what was known before.</summary>
    public event Action<string>? StoreWentBack;

    /// <summary>Completes at the next change after <paramref name="since"/>; at once when it is already outdated.</summary>
    public Task WaitForChangeAsync(FeedState? since, CancellationToken cancellationToken)
    {
        var changed = _changed.Next;
        return ReferenceEquals(since, Current) ? changed.WaitAsync(cancellationToken) : Task.CompletedTask;
    }

    /// <summary>Completes at the next change after <paramref name="since"/> that is more than renewals and WAL positions, which come all the time; at once when there was one.</summary>
    public Task WaitForNewsAsync(FeedState? since, CancellationToken cancellationToken)
    {
        var news = _news.Next;
        return since?.News == Current?.News ? news.WaitAsync(cancellationToken) : Task.CompletedTask;
    }

    /// <summary>Waits for the next change after <paramref name="since"/>, or for something else that matters, for no longer than a limit; who waits looks for itself what came.</summary>
    /// <param name="since">What is known.</param>
    /// <param name="longest">The limit.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <param name="nudge">What else ends it; nothing by default.</param>
    /// <exception cref="OperationCanceledException">It was cancelled.</exception>
    public Task WaitForChangeAsync(FeedState? since, TimeSpan longest, CancellationToken cancellationToken, Task? nudge = null)
    {
        var changed = _changed.Next;
        return ReferenceEquals(since, Current) ? WaitAsync(changed, longest, time, nudge, cancellationToken) : Task.CompletedTask;
    }

    /// <summary>As <see cref="WaitForChangeAsync(FeedState?, TimeSpan, CancellationToken, Task?)"/>, but not for renewals.</summary>
    public Task WaitForNewsAsync(FeedState? since, TimeSpan longest, CancellationToken cancellationToken, Task? nudge = null)
    {
        var news = _news.Next;
        return since?.News == Current?.News ? WaitAsync(news, longest, time, nudge, cancellationToken) : Task.CompletedTask;
    }

    /// <summary>Drops the watch and reads afresh: for a watch that fell behind what the store answered.</summary>
    public void Resync()
    {
        try
        {
            Volatile.Read(ref _resync).Cancel();
        }
        catch (ObjectDisposedException)
        {
            // The watch ended at this moment and is made anew anyway.
        }
    }

    /// <summary>Reads once now, linearizably, and takes the result as the present state if it is newer.</summary>
    /// <exception cref="StoreUnavailableException">The store cannot be asked.</exception>
    /// <exception cref="HoldfastException">Code <c>format.too-new</c>: this build cannot read it.</exception>
    public async Task RefreshAsync(CancellationToken cancellationToken)
    {
        var read = await store.ReadAsync("", cancellationToken);
        lock (_gate)
        {
            // The watch may have run ahead of this answer meanwhile.
            if (Current is null || (read.StoreId == Current.StoreId && read.Revision >= Position)) Publish(read.StoreId, ViewBuilder.From(read, Current?.View), read.Revision);
        }
    }

    /// <summary>As <see cref="RefreshAsync"/>, but it is no news if the watch has brought everything.</summary>
    /// <remarks>For a regular check: news wakes every job, the planner and the management service's rules.</remarks>
    public async Task CatchUpAsync(CancellationToken cancellationToken)
    {
        var read = await store.ReadAsync("", cancellationToken);
        lock (_gate)
        {
            if (Current is null || (read.StoreId == Current.StoreId && read.Revision > Position))
                Publish(read.StoreId, ViewBuilder.From(read, Current?.View), read.Revision);
        }
    }

    /// <summary>As <see cref="RefreshAsync"/>, but many callers share one read that began after their calls.</summary>
    /// <remarks>
    /// Only for callers that can wait. They queue behind a read that is under way, which lasts until its timeout if it
    /// went to a lost member, and after a failure they try one by one. A failover or a user's request must not.
    /// </remarks>
    public async Task RefreshSharedAsync(CancellationToken cancellationToken)
    {
        long before, own;
        lock (_gate) before = _sharedReads.Begun;
        while (true)
        {
            var ended = _sharedReadEnded.Next;
            lock (_gate)
            {
                if (_sharedReads.Succeeded > before) return;
                own = _sharedReads.Begun == _sharedReads.Ended ? ++_sharedReads.Begun : 0;
            }

            if (own != 0) break;
            await ended.WaitAsync(cancellationToken);
        }

        try
        {
            await RefreshAsync(cancellationToken);
            lock (_gate) _sharedReads.Succeeded = own;
        }
        finally
        {
            lock (_gate) _sharedReads.Ended = own;
            _sharedReadEnded.Set();
        }
    }

    /// <summary>
    /// Waits until <see cref="Current"/> has what a commit did, or what it lost against. The watch mostly brings that in a moment, where to read everything afresh takes longer the larger the cluster is; so
    /// that is done when the watch does not, and when nobody knows what became of the commit.
    /// </summary>
    /// <param name="outcome">What became of the commit.</param>
    /// <param name="judged">The view that it was judged by; null for one that won. One that lost although the watch shows nothing new was judged by what the store does not hold.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <exception cref="StoreUnavailableException">The store cannot be asked.</exception>
    /// <exception cref="HoldfastException">Code <c>format.too-new</c>: this build cannot read it.</exception>
    public async Task SeeAsync(CommitOutcome outcome, ClusterView? judged, CancellationToken cancellationToken)
    {
        var revision = outcome switch { CommitOutcome.Committed won => won.Revision, CommitOutcome.Conflict lost => lost.Revision, _ => (long?)null };
        for (var begun = time.GetTimestamp(); revision is not null && Trouble is null && WatchDelay - time.GetElapsedTime(begun) is var rest && rest > TimeSpan.Zero;)
        {
            FeedState? known;
            lock (_gate)
            {
                known = Current;
                if (Position >= revision && !ReferenceEquals(known?.View, judged)) return;
            }

            await WaitForChangeAsync(known, rest, cancellationToken);
        }

        await RefreshAsync(cancellationToken);
    }

    /// <summary>Follows the store until cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var failures = 0;
        while (!cancellationToken.IsCancellationRequested)
        {
            using var resync = new CancellationTokenSource();
            Volatile.Write(ref _resync, resync);
            using var linked = CancellationTokenSource.CreateLinkedTokenSource(resync.Token, cancellationToken);
            try
            {
                var positionBefore = Position;
                var read = await store.ReadAsync("", linked.Token);
                Take(read, positionBefore);
                await foreach (var change in store.WatchAsync("", read.Revision, linked.Token))
                {
                    Take(change);
                    failures = 0;
                }
            }
            catch (OperationCanceledException) when (linked.IsCancellationRequested)
            {
            }
            catch (Exception exception) when (exception is StoreUnavailableException or StoreCompactedException)
            {
                Trouble = exception.Message;
                await time.PauseAsync(++failures <= QuickRetries ? RetryDelay : LongRetryDelay, cancellationToken);
            }
            catch (HoldfastException outgrown) when (outgrown.Code == StoreFormat.TooNewCode)
            {
                (Trouble, Outgrown) = (outgrown.Message, outgrown);
                Wake(news: true); // Nothing that is known has changed; whether it may be acted on has.
                await time.PauseAsync(OutgrownDelay, cancellationToken);
            }
        }
    }

    private void Take(StoreView read, long positionBefore)
    {
        lock (_gate)
        {
            if (Current is { } known)
            {
                var wentBack = known.StoreId != read.StoreId ? $"the store ID changed: {read.StoreId} instead of {known.StoreId}"
                    : read.Revision < positionBefore ? $"the store went back from revision {positionBefore} to {read.Revision}" : null;
                if (wentBack is null && read.Revision < Position)
                {
                    Trouble = null;
                    return;
                }

                if (wentBack is not null)
                {
                    StoreWentBack?.Invoke(wentBack);
                    Current = null; // An equal revision of another history must not go on counting from when this one was seen.
                }
            }

            var view = ViewBuilder.From(read, Current?.View);
            Trouble = null; // Before anybody is woken, who may have waited for just that.
            Publish(read.StoreId, view, read.Revision);
        }
    }

    private void Take(StoreChange change)
    {
        lock (_gate)
        {
            var known = Current!;
            if (change.Changes.IsEmpty || change.Revision <= known.View.Revision)
            {
                Position = Math.Max(Position, change.Revision);
                return;
            }

            var view = ViewBuilder.After(known.View, change);
            Publish(known.StoreId, view, change.Revision, isNews: !change.Changes.All(item => IsRenewal(item.Key, known.View, view) || MemberReports.IsProgress(item.Key, known.View, view)));
        }
    }

    private static bool IsRenewal(string key, ClusterView before, ClusterView after) =>
        key.StartsWith(RegistryKeys.Leases, StringComparison.Ordinal) && EntityName.IsValid(key[RegistryKeys.Leases.Length..]) && new NodeName(key[RegistryKeys.Leases.Length..]) is var node
        && before.Leases.TryGetValue(node, out var old) && after.Leases.TryGetValue(node, out var next) && next.Value.IsRenewalOf(old.Value);

    private void Publish(string storeId, ClusterView view, long position, bool isNews = true)
    {
        // A revision is counted from when it was first received, also across a reconnect: never from a disconnect, a read's
        // send time or a time in the record (leases rule 2).
        var now = clock.Now;
        var before = Current?.Sightings ?? ImmutableDictionary<NodeName, LeaseObservation>.Empty;
        var sightings = before;
        foreach (var (node, lease) in view.Leases)
        {
            if (!before.TryGetValue(node, out var seen) || seen.Revision != lease.Revision) sightings = sightings.SetItem(node, new(lease.Revision, now));
        }

        if (isNews) _lastNews++;
        Current = new FeedState(storeId, view, sightings) { News = _lastNews };
        Position = position;
        Wake(isNews);
    }

    private void Wake(bool news)
    {
        _changed.Set();
        if (news) _news.Set();
    }

    private static async Task WaitAsync(Task signal, TimeSpan longest, TimeProvider time, Task? nudge, CancellationToken cancellationToken)
    {
        if (longest <= TimeSpan.Zero) return;
        // Timers count whole milliseconds and round down: less than one would be no wait at all, and a loop would spin.
        var whole = TimeSpan.FromMilliseconds(Math.Ceiling(longest.TotalMilliseconds));
        // Not by exceptions: every loop of every node comes by here again and again, and mostly because nothing happened.
        await (nudge is null ? signal : Task.WhenAny(signal, nudge)).WaitAsync(whole, time, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
    }
}
