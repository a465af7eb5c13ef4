using System.Globalization;
using Holdfast.Sync.Model;

namespace Holdfast.Sync.Sessions;

/// <summary>
/// Syncs two or more endpoints. It keeps nothing that matters, so another session can take over at any moment. Each
/// instance runs once; cancel the token to stop it.
/// </summary>
public sealed class SyncSession
{
    // Rounds of a multi-way run: a link's changes are news for the other links.
    private const int MaxRounds = 6;

    private static readonly TimeSpan FirstAnswerTimeout = TimeSpan.FromSeconds(5);

    private readonly SessionContext _context;
    private readonly List<EndpointSlot> _slots;
    private readonly List<Route> _routes;
    private readonly Dictionary<EndpointSlot, Connection> _validated = [];
    private volatile SyncStatus? _finalStatus;
    private int _hasStarted;

    public SyncSession(SyncOptions options)
    {
        var count = options.Endpoints.Count;
        if (count is < 2 or > SyncOptions.MaxEndpoints)
            throw new ArgumentException($"A sync has 2 to {SyncOptions.MaxEndpoints} endpoints.", nameof(options));
        if (options.SyncId is null && count > 2)
            throw new ArgumentException("A sync with more than two endpoints needs an ID.", nameof(options));
        if (options.Endpoints.GroupBy(endpoint => endpoint.Name).FirstOrDefault(same => same.Count() > 1) is { } twice)
            throw SyncErrors.Overlap(twice.Key, twice.Key);

        _context = new(options);
        _slots = [.. options.Endpoints.Select((endpoint, index) => new EndpointSlot(_context, endpoint, index))];
        var senders = options.Rule == SyncRule.MultiWay ? _slots : _slots[..1];
        _routes =
        [
            .. senders.SelectMany(
                left => _slots.Skip(left.Index + 1),
                (left, right) => new Route(_context, new(left, right))
            ),
        ];
    }

    /// <summary>Gets the current status, or the last one after the session has ended.</summary>
    public SyncStatus Status => _finalStatus ?? StatusBuilder.Build(_context, _slots, _routes);

    /// <summary>Gets or sets the limit in bytes per second, also while the session runs.</summary>
    public long? BandwidthLimit
    {
        get => _context.BandwidthLimit;
        set => _context.BandwidthLimit = value;
    }

    /// <summary>
    /// The ID of a sync without a name. It is the same in both directions and from either machine. After a folder has
    /// moved, it is the ID of the history that the two share.
    /// </summary>
    public static string DeriveSyncId(EndpointDescription a, EndpointDescription b)
    {
        var roots = new[] { a, b }.Select(end => $"{end.MachineId}\0{end.Root}\0").Order(StringComparer.Ordinal);
        var derived = Digest.Of(string.Concat(roots)).ToString("x16", CultureInfo.InvariantCulture);

        // Clones of a disk have the same side of its histories, which are with other folders.
        var cloned = a.Histories.Zip(a.HistoryReplicas).Intersect(b.Histories.Zip(b.HistoryReplicas));
        var shared = a
            .Histories.Intersect(b.Histories)
            .Except(cloned.Select(history => history.First))
            .Order(StringComparer.Ordinal)
            .ToList();
        return shared.Count == 0 || shared.Contains(derived) ? derived : shared[0];
    }

    /// <summary>Syncs once. The run is incomplete if <see cref="SyncStatus.FailedPaths"/> is not 0.</summary>
    /// <exception cref="SyncHeldException">The brake held a plan, and none of it was applied.</exception>
    /// <exception cref="HoldfastException">An endpoint failed. The others have been synced.</exception>
    public Task<SyncStatus> RunAsync(CancellationToken cancellationToken) =>
        SyncAsync(SessionMode.Once, cancellationToken);

    /// <summary>Syncs once, but waits for unreachable endpoints and for a decision on a held plan.</summary>
    /// <exception cref="HoldfastException">The roots overlap, or a session with a later epoch has taken over.</exception>
    public Task<SyncStatus> CatchUpAsync(CancellationToken cancellationToken) =>
        SyncAsync(SessionMode.CatchUp, cancellationToken);

    /// <summary>Syncs continuously until it is cancelled.</summary>
    /// <exception cref="HoldfastException">The roots overlap, or a session with a later epoch has taken over.</exception>
    public Task WatchAsync(CancellationToken cancellationToken) => SyncAsync(SessionMode.Watch, cancellationToken);

    /// <summary>Plans a run without writing anything, and lists up to <paramref name="maxActions"/> actions.</summary>
    public Task<SyncPreview> PreviewAsync(int maxActions, CancellationToken cancellationToken) =>
        StartAsync(
            SessionMode.Preview,
            async tasks =>
            {
                var plans = await OnEveryRouteAsync(link => link.PreviewAsync(), tasks);
                var actions = _routes
                    .Zip(plans)
                    .SelectMany(pair => pair.Second.Select(item => item.ToAction(pair.First.Slots[item.Target].Name)))
                    .OfType<SyncAction>();
                if (_context.IsMesh)
                    actions = actions.DistinctBy(action => (action.Endpoint, action.Path));
                var totals = actions.Aggregate(new SyncTotals(), (sum, action) => sum.Add(action));
                var status = Status;
                return new SyncPreview([.. actions.Take(maxActions)], totals, status.Hold, status.Failures);
            },
            cancellationToken
        );

    /// <summary>Applies the changes of a held plan, and no later ones. Returns false if no plan has that ID.</summary>
    public bool Confirm(string holdId) => _context.Holds.Decide(holdId, confirm: true);

    /// <summary>
    /// Refuses the changes of a held plan. A multi-way sync restores the files where they were lost; a one-way sync
    /// leaves them at the destination. Returns false if no plan has that ID, or if it cannot be rejected.
    /// </summary>
    public bool Reject(string holdId) => _context.Holds.Decide(holdId, confirm: false);

    /// <summary>Ends the pause before the next attempt to connect.</summary>
    public void Reconnect() => _slots.ForEach(slot => slot.Reconnect());

    private Task<SyncStatus> SyncAsync(SessionMode mode, CancellationToken cancellationToken) =>
        StartAsync(
            mode,
            async tasks =>
            {
                var (isUnsettled, wasCutShort) = (true, false);
                for (var round = 1; isUnsettled && round <= MaxRounds; round++)
                {
                    var results = await OnEveryRouteAsync(link => link.RunAsync(), tasks);
                    isUnsettled = _context.IsMesh && results.Any(result => result.HasChanged);
                    wasCutShort = results.Any(result => result.WasCutShort);
                }

                if ((isUnsettled || wasCutShort) && Status.Hold is null)
                    await OnEveryRouteAsync(link => link.FailLeftoversAsync(), tasks);

                var status = Status;
                return status.Hold is { } hold ? throw new SyncHeldException(hold) : status;
            },
            cancellationToken
        );

    private Task<T> StartAsync<T>(SessionMode mode, Func<TaskGroup, Task<T>> run, CancellationToken cancellationToken)
    {
        if (Interlocked.Exchange(ref _hasStarted, 1) != 0)
            throw new InvalidOperationException("A session runs only once.");
        _context.Mode = mode;
        return TaskGroup.RunAsync(
            async tasks =>
            {
                try
                {
                    foreach (var slot in _slots)
                        _ = tasks.StartAsync(() => slot.RunAsync(RefuseOverlap, tasks.Token));
                    await WaitForFirstAnswersAsync(tasks.Token);
                    return await run(tasks);
                }
                finally
                {
                    _finalStatus = Status;
                }
            },
            cancellationToken
        );
    }

    // An overlap should be found before any link writes, but one silent endpoint must not stop the others.
    private async Task WaitForFirstAnswersAsync(CancellationToken cancellationToken)
    {
        var deadline = _context.Now + FirstAnswerTimeout;
        for (
            var changed = _context.Changed.Next;
            _context.Now < deadline && !_slots.TrueForAll(slot => slot.HasAnswered);
            changed = _context.Changed.Next
        )
            await _context.Changed.WaitAsync(changed, deadline - _context.Now, cancellationToken);
        cancellationToken.ThrowIfCancellationRequested();
    }

    private void RefuseOverlap(Connection connection)
    {
        lock (_validated)
        {
            // The inode numbers of a file system that has gone may be in use again.
            var others = _validated.Values.Where(other => other.Slot != connection.Slot && !other.IsDropped);
            var all = others.Append(connection).OrderBy(other => other.Slot.Index).ToList();
            RootOverlap.Check(all.ConvertAll(other => other.Name), all.ConvertAll(other => other.Description));
            _validated[connection.Slot] = connection;
        }
    }

    // A route's error is thrown when the others have finished, unless it ends the whole session.
    private Task<T[]> OnEveryRouteAsync<T>(Func<Link, Task<T>> work, TaskGroup tasks) =>
        Task.WhenAll(
            _routes.Select(async route =>
            {
                try
                {
                    return await new RouteRunner(_context, route).RunAsync(work, tasks.Token);
                }
                catch (Exception exception) when (SessionContext.IsFatal(exception))
                {
                    tasks.Fail(exception);
                    throw;
                }
            })
        );
}
