using System.Collections.Immutable;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Replication;
using Holdfast.Cluster.Roles;
using Holdfast.Leash.Protocol;
using Holdfast.Store;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Resources.Postgres.Members;

/// <summary>The loop of one member. It runs one pass at a time, and lets the resources stop the server in between.</summary>
internal sealed class MemberKeeper : IAsyncDisposable
{
    private static readonly TimeSpan ShortestPause = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan LongestPause = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan RefusalPause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan CancellationGrace = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan ExitLimit = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan LastReportLimit = TimeSpan.FromSeconds(1);

    private readonly ResourceContext _context;
    private readonly MemberSlot _slot;
    private readonly MemberServices _services;
    private readonly LocalMember _member;
    private readonly MemberReporter _reporter;
    private readonly MemberDriver _driver;
    private readonly SemaphoreSlim _turn = new(1, 1);
    private readonly RecurringSignal _woken = new();
    private readonly RecurringSignal _interrupted = new();
    private readonly CancellationTokenSource _ending;
    private readonly Task _loops;
    private volatile bool _isStopped;
    private long _changedAt;
    private long _placementRevision;

    public MemberKeeper(ResourceContext context, MemberSlot slot, MemberServices services, string? heldTag)
    {
        (_context, _slot, _services) = (context, slot, services);
        _member = new(context, services, heldTag);
        _reporter = new(context, services);
        _driver = new(context, _member, _reporter, services);
        _ending = CancellationTokenSource.CreateLinkedTokenSource(context.Abandoned);
        _loops = Task.WhenAll(RunAsync(_ending.Token), _reporter.RunAsync(_ending.Token));
    }

    public string Unit => _context.Unit;

    public bool IsAbandoned => _context.Abandoned.IsCancellationRequested;

    public MemberReport? Report => _reporter.Latest;

    public void Wake() => _woken.Set();

    /// <summary>Cancels the present pass, which may be waiting for a former primary, and starts the next.</summary>
    public void Interrupt()
    {
        _interrupted.Set();
        Wake();
    }

    /// <summary>Shortens the shutdown checkpoint. A failure only makes that longer, and a stalled disk ends the wait.</summary>
    public async Task CheckpointAsync(TimeSpan limit, CancellationToken cancellationToken)
    {
        var checkpoint = QuietlyAsync(
            _member.Server.CheckpointAsync(cancellationToken).WaitAsync(limit, _context.Time, cancellationToken)
        );
        while (!checkpoint.IsCompleted && Report is not { DiskStalled: true })
            await Task.WhenAny(checkpoint, Task.Delay(LongestPause, _context.Time, CancellationToken.None));
    }

    /// <summary>Ends a term's server, if it may be writable. Returns what records a clean stop, if there was one.</summary>
    public async Task<CleanStopRecorder?> StepDownAsync(PrimaryTerm term, CancellationToken cancellationToken)
    {
        await TakeTurnAsync(cancellationToken);
        try
        {
            if (!term.MayBeWritable && _member.Sample is not { IsPrimary: true })
                return null;

            ImmutableArray<NodeName> streaming = [.. (_member.Sample?.Standbys ?? []).Select(link => link.Node)];
            var wasServing = _member.Sample is { IsPrimary: true };
            var isStalled = _member.IsDiskStalled;
            var stop = await EndPrimaryAsync(isStalled, cancellationToken);
            term.MayBeWritable = false;
            if (isStalled)
                _member.AddEvent(
                    "database.stop-unclean",
                    $"The primary on {_context.Node} was killed, because its disk completes no writes."
                );
            else if (stop is null && wasServing)
            {
                _member.AddEvent(
                    "database.stop-unclean",
                    $"The primary on {_context.Node} did not stop cleanly, so this is no switchover. If it needed "
                        + $"more than {Durations.Format(_context.Resource.StopTimeout)}, raise its stop-timeout."
                );
            }

            return stop is { } position && _member.Copy is { } copy
                ? new(_services, term, copy, position, streaming)
                : null;
        }
        finally
        {
            _turn.Release();
            Wake();
        }
    }

    /// <summary>Ends the passes and the server.</summary>
    public async Task StopAsync(CancellationToken cancellationToken)
    {
        _isStopped = true;
        await TakeTurnAsync(cancellationToken);
        try
        {
            await StopServerAsync(cancellationToken);
            if (_member.IsOpen)
                await _member.Spool.StopAsync(cancellationToken);
        }
        finally
        {
            _turn.Release();
        }

        if (_member.Directory is not null && ViewOf(_services.Feed.Current) is { } view)
        {
            var stored = _reporter.StoreAsync(_member.Describe(view, MemberState.Stopped), cancellationToken);
            await QuietlyAsync(stored.WaitAsync(LastReportLimit, _context.Time, cancellationToken));
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _ending.CancelAsync();
        await _loops;
        _ending.Dispose();
    }

    private static async Task QuietlyAsync(Task task) =>
        await task.ConfigureAwait(
            ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.SuppressThrowing
        );

    private MemberView? ViewOf(FeedState? state) =>
        state is null
            ? null
            : MemberView.Of(state.View, _context.Role.Name.Role, _context.Node, _context.Time.GetUtcNow());

    private Task TakeTurnAsync(CancellationToken cancellationToken)
    {
        // Queued first, so that no further pass can begin before it.
        var turn = _turn.WaitAsync(cancellationToken);
        Interrupt();
        return turn;
    }

    private async Task<WalPosition?> StopServerAsync(CancellationToken cancellationToken)
    {
        if (_member.IsOpen)
            return await _member.StopAsync(cancellationToken);
        await MemberResource.StopServerAsync(_context, cancellationToken);
        return null;
    }

    /// <summary>On a disk that hangs, no stop ever completes. It is enough that the server can run no more code.</summary>
    private async Task<WalPosition?> EndPrimaryAsync(bool isStalled, CancellationToken cancellationToken)
    {
        if (!_member.IsOpen)
            return await StopServerAsync(cancellationToken);

        using var timeout = new CancellationTokenSource(_context.Resource.StopTimeout + ExitLimit, _context.Time);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            if (!isStalled)
                return await _member.StopAsync(limit.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            // Killed below.
        }

        await _member.KillAsync(cancellationToken);
        return null;
    }

    private async Task RunAsync(CancellationToken cancellationToken)
    {
        await Task.Yield();
        try
        {
            while (true)
            {
                var (woken, interrupted) = (_woken.Next, _interrupted.Next);
                FeedState? state;
                TimeSpan pause;
                await _turn.WaitAsync(cancellationToken);
                try
                {
                    state = _services.Feed.Current;
                    pause =
                        !_isStopped && !_services.IsSuspended && ViewOf(state) is { } view
                            ? await RunPassAsync(
                                view with
                                {
                                    IsSteppingDown = _slot.Term is { IsEnding: true },
                                },
                                interrupted,
                                cancellationToken
                            )
                            : RefusalPause;
                }
                finally
                {
                    _turn.Release();
                }

                await _services.Feed.WaitForNewsAsync(state, pause, cancellationToken, woken);
            }
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            await _member.DisposeAsync();
        }
    }

    /// <summary>Returns how long to wait unless something changes.</summary>
    private async Task<TimeSpan> RunPassAsync(MemberView view, Task interrupted, CancellationToken cancellationToken)
    {
        var (term, before, begun) = (
            _slot.Term is { IsActive: true } active ? active : null,
            Report,
            _services.Clock.Now
        );
        using var pass = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var isBusy = false;
        try
        {
            var running = _driver.RunAsync(view, term, pass.Token);
            await CancelIfOutdatedAsync(view, running, interrupted, pass);
            isBusy = await running;
        }
        catch (OperationCanceledException) when (pass.IsCancellationRequested)
        {
            return TimeSpan.Zero;
        }
        catch (Exception exception) when (IsTransient(exception) || _services.WasSuspendedSince(begun))
        {
            // That says nothing about this member.
            await _context.Time.PauseAsync(RefusalPause, cancellationToken);
        }
        catch (Exception exception)
        {
            var problem = exception is HoldfastException { Hint: { } hint }
                ? $"{exception.Message.TrimEnd('.')}. {hint}"
                : exception.Message;
            _driver.OnFailure(view, term, problem);
        }

        _driver.Report(view);
        var hasChanged = Report is { } report && MemberReports.DifferInState(before, report);
        if (isBusy || hasChanged || view.Placement.Revision != _placementRevision)
            (_changedAt, _placementRevision) = (_context.Time.GetTimestamp(), view.Placement.Revision);
        return isBusy ? TimeSpan.Zero : PauseFor(view);
    }

    private static bool IsTransient(Exception exception) =>
        exception is StoreUnavailableException or LeashRefusedException { Code: not "leash.failed" };

    /// <summary>A clone, rewind or comparison could wait for minutes for a primary that has been replaced.</summary>
    private async Task CancelIfOutdatedAsync(
        MemberView view,
        Task running,
        Task interrupted,
        CancellationTokenSource pass
    )
    {
        var either = Task.WhenAny(running, interrupted);
        while (!either.IsCompleted && !pass.IsCancellationRequested)
        {
            var state = _services.Feed.Current;
            if (ViewOf(state) is { Upstream: not null } now && now.Record!.Timeline != view.Record?.Timeline)
                break;
            await _services.Feed.WaitForNewsAsync(state, LongestPause, CancellationToken.None, either);
        }

        // An ordinary pass ends sooner than its cancellation would.
        await QuietlyAsync(running.WaitAsync(CancellationGrace, _context.Time));
        if (!running.IsCompleted)
            await pass.CancelAsync();
    }

    /// <summary>The server has no notifications, so it is polled: quickly after a change, and slowly when all is quiet.</summary>
    private TimeSpan PauseFor(MemberView view)
    {
        var longest = view.Placement.Value?.Phase == PlacementPhase.Releasing ? ShortestPause * 2 : LongestPause;
        var ticks = _context.Time.GetElapsedTime(_changedAt).Ticks / 8;
        return new(Math.Clamp(ticks, ShortestPause.Ticks, longest.Ticks));
    }
}
