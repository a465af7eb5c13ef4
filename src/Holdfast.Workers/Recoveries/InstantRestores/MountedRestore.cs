using Holdfast.Blocks.Hydration;
using Holdfast.Contracts.Recoveries;

namespace Holdfast.Workers.Recoveries.InstantRestores;

/// <summary>An instant restore from its ready line until it is unmounted.</summary>
internal sealed class MountedRestore(InstantRestoreRequest request, RecoverySession session, InstantServer server)
{
    public const string CompleteActivity = "Hydrated";

    private volatile bool _isComplete;
    private bool _isUnpinned;

    public static RecoveryDatabaseStatus? DatabaseOf(InstantRecord? record) =>
        record?.Database is { } name ? new(name, record.StartCommand) : null;

    public RecoveryStatus Serve(string target, InstantRecord? record)
    {
        session.BeforeStopAsync = server.UnmountIfUnusedAsync;
        return session.Serve(status =>
            status with
            {
                Location = target,
                Database = DatabaseOf(record),
                ChangedBytes = _isComplete ? 0 : null, // A discard keeps the files of a complete restore.
                Progress = new(
                    _isComplete ? CompleteActivity : "Hydrating",
                    server.DoneBytes,
                    server.TotalBytes,
                    _isComplete
                ),
            }
        );
    }

    public async Task RunAsync(RecoveryStatus status)
    {
        request.OnReady?.Invoke(status);

        // Hydration goes on while a stop waits for open files.
        using var unmounted = new CancellationTokenSource();
        var hydrating = HydrateAsync(unmounted.Token);
        try
        {
            await Task.WhenAny(
                server.Unmounted,
                Task.Delay(Timeout.InfiniteTimeSpan, session.Context.Time, session.Stopping)
            );
            // A role's stop has a time limit, after which this process is killed.
            await server.UnmountAsync(waitsForContainers: !request.IsInRole, session.Context.Warn);
        }
        finally
        {
            await unmounted.CancelAsync();
            await hydrating;
        }

        if (server.SaveProgress() && !_isUnpinned)
            await UnpinAsync();
    }

    private async Task HydrateAsync(CancellationToken cancellationToken)
    {
        try
        {
            await server.HydrateAsync(request.HydrationRate, cancellationToken);
            await UnpinAsync();
            _isComplete = true;
            request.OnHydrated?.Invoke();
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // The next start resumes it.
        }
        catch (Exception error)
        {
            // Programs are using the mount, and it still fetches what they read.
            var (message, hint) = ($"Background hydration failed: {error.Message}", "Stop and restart the recovery.");
            session.Problems.Report(
                new HoldfastException(ErrorKind.Unavailable, "restore.hydration-failed", message, hint)
            );
        }
    }

    private async Task UnpinAsync()
    {
        _isUnpinned = await FinishedRestore.TryUnpinAsync(
            session.Context,
            session.State.Record!.Id,
            session.UnpinAsync
        );
        if (_isUnpinned)
            server.MarkUnpinned();
    }
}
