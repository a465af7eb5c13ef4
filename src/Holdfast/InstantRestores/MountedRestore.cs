using Holdfast.Blocks.Hydration;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Recoveries;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Recoveries;
using Holdfast.Linux.Processes;

namespace Holdfast.Cli.InstantRestores;

/// <summary>An instant restore from its ready line until it is unmounted.</summary>
internal sealed class MountedRestore(
    Invocation run,
    InstantRestoreRequest request,
    RecoverySession session,
    InstantServer server
)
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

    public async Task RunAsync(RecoveryStatus status, Daemon? daemon)
    {
        var log = RecoveryLocations.LogOf(run, status.Id);
        PrintReady(status, daemon is null ? "" : $" Log: {log}");
        if (daemon is not null)
            BackgroundServer.Detach(run, daemon, log);

        // Hydration goes on while a stop waits for open files.
        using var unmounted = new CancellationTokenSource();
        var hydrating = HydrateAsync(unmounted.Token);
        try
        {
            await Task.WhenAny(
                server.Unmounted,
                Task.Delay(Timeout.InfiniteTimeSpan, run.Surroundings.Time, session.Stopping)
            );
            // A role's stop has a time limit, after which this process is killed.
            var isInRole = run.Surroundings.Environment("HOLDFAST_UNIT") is { Length: > 0 };
            await server.UnmountAsync(waitsForContainers: !isInRole, run.Report.Warn);
        }
        finally
        {
            await unmounted.CancelAsync();
            await hydrating;
        }

        if (server.SaveProgress() && !_isUnpinned)
            await UnpinAsync();
    }

    private void PrintReady(RecoveryStatus status, string log)
    {
        if (request.PrintReady is { } print)
            print(status);
        else if (run.Json)
            run.Report.JsonLine(status);
        else
        {
            var left = SizeText.Format(server.TotalBytes - server.DoneBytes);
            run.Report.Info(
                $"{run.Report.Name(status.Location!)} is ready. Hydrating {left} "
                    + $"of snapshot {status.Snapshots[0][..8]} as recovery {status.Name}.{log}"
            );
        }
    }

    private async Task HydrateAsync(CancellationToken cancellationToken)
    {
        try
        {
            await server.HydrateAsync(request.HydrationRate, cancellationToken);
            await UnpinAsync();
            _isComplete = true;
            if (!run.Json)
                run.Report.Info("Hydration is complete. The files move into place when this recovery stops.");
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // The next start resumes it.
        }
        catch (OutputClosedException)
        {
            // A supervisor may read only the ready line.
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
        _isUnpinned = await FinishedRestore.TryUnpinAsync(run, session.State.Record!.Id, session.UnpinAsync);
        if (_isUnpinned)
            server.MarkUnpinned();
    }
}
