using Holdfast.Cli.CommandLine;
using Holdfast.Sync.Locking;
using Holdfast.Sync.Reconciling;
using Holdfast.Sync.Sessions;
using Holdfast.Workers.Syncs;

namespace Holdfast.Cli.Syncs;

/// <summary><c>holdfast sync run SOURCE DEST</c></summary>
internal static class SyncRunCommand
{
    public static Verb Create()
    {
        var options = new SyncRunOptions();
        var verb = new Verb(
            "run",
            "Make the contents of DEST match SOURCE, locally or over ssh. No cluster is needed.",
            "holdfast sync run /srv/files /mnt/copy",
            "holdfast sync run /srv/files backup:/srv/files --delete --exclude '*.tmp' --dry-run",
            "holdfast sync run -az --delete --exclude-from rules build/ web:/srv/www",
            "holdfast sync run /srv/files admin@branch:/srv/files --two-way --watch --remote-program 'sudo holdfast'"
        );
        options.AddTo(verb);
        verb.Add(Confirmation.UnusedOption()); // Without -y, which is rsync's --fuzzy.
        return verb.Destructive()
            .Does(
                (run, token) =>
                    SyncSources.RunAsync(options.Read(run), one => RunAsync(run, one, token), run.Report.Warn)
            );
    }

    private static async Task RunAsync(Invocation run, SyncRunRequest request, CancellationToken cancellationToken)
    {
        var time = run.Surroundings.Time;
        var output = new SyncOutput(run, request);
        await using var folders = new SyncFolderPair(request, output.Warn);
        if (!await folders.PrepareAsync(cancellationToken))
            return;
        var (source, destination) = (folders.Source, folders.Destination);
        request = output.Request = folders.Request;

        using var locks = request.Settings.Locking
            ? new LockCoordinator([source.Name, destination.Name], time, output.Warn)
            : null;
        var session = new SyncSession(
            new()
            {
                Endpoints =
                [
                    new(source.Name, token => source.ConnectAsync(locks, token)),
                    new(destination.Name, token => destination.ConnectAsync(locks, token)),
                ],
                Rule = request.Rule,
                BandwidthLimit = request.BandwidthLimit,
                Brake = request.Brake,
                Transfer = request.Transfer,
                Access = request.Access,
                AcceptsAccessChange = request.AllowMassChange,

                // Rapid logins fill the server's log and trip its rate limits.
                MaxReconnectDelay = TimeSpan.FromSeconds(10),
                OnAction = request.DryRun ? null : output.Action,
                OnFailure = output.Failure,
                Time = time,
            }
        );
        await (
            request.DryRun ? PreviewAsync(session, output, cancellationToken)
            : request.Watch ? WatchAsync(session, output, request.AllowMassChange, time, cancellationToken)
            : RunOnceAsync(session, output, cancellationToken)
        );
    }

    private static async Task PreviewAsync(SyncSession session, SyncOutput output, CancellationToken cancellationToken)
    {
        var preview = await output.WithProgressAsync(session, () =>
            session.PreviewAsync(int.MaxValue, cancellationToken)
        );
        foreach (var action in preview.Actions)
            output.Action(action);
        output.Summary(session.Status with { Totals = preview.Totals, Hold = preview.Hold });
        if (preview.Hold is { } hold)
            output.Warn($"{hold.Message} A real run needs {SyncRunOptions.AllowMassChange}.");
        SyncOutcomes.RequireSynced(session.Status.FailedPaths, dryRun: true);
    }

    private static async Task RunOnceAsync(SyncSession session, SyncOutput output, CancellationToken cancellationToken)
    {
        SyncStatus status;
        try
        {
            status = await output.WithProgressAsync(session, () => session.RunAsync(cancellationToken));
        }
        catch (Exception error) when (error is HoldfastException or OperationCanceledException)
        {
            if (session.Status.Totals.Changes > 0)
                output.Summary(session.Status, isFinished: false);

            if (cancellationToken.IsCancellationRequested)
                output.Warn("The sync was interrupted. Run the same command to resume it.");

            // Ctrl-C also ends ssh, and its error may arrive first.
            cancellationToken.ThrowIfCancellationRequested();
            if (error is not SyncHeldException held)
                throw;
            throw new HoldfastException(
                ErrorKind.Conflict,
                "sync.mass-change",
                held.Message,
                $"Review the changes with --dry-run. If they are intended, add {SyncRunOptions.AllowMassChange}."
                    + held.Hold.Reason switch
                    {
                        HoldReason.MassDeletion or HoldReason.MassOverwrite =>
                            " In a script, raise --max-deletions and --max-percent instead.",
                        HoldReason.ReplacedRoot => " Otherwise mount the right disk, or correct the path.",
                        HoldReason.Rollback => $" {SyncOutcomes.KeepNewerFiles(held.Hold)}",
                        HoldReason.AccessChange => $" {held.Hold.Alternative("add --numeric-ids")}",
                        _ => "",
                    }
            );
        }

        output.Summary(status);
        SyncOutcomes.RequireSynced(status.FailedPaths, dryRun: false);
    }

    private static async Task WatchAsync(
        SyncSession session,
        SyncOutput output,
        bool confirmFirstPlan,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        var watching = Task.Run(() => session.WatchAsync(cancellationToken), CancellationToken.None);
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(250), time);
        while (await Task.WhenAny(watching, timer.WaitForNextTickAsync(CancellationToken.None).AsTask()) != watching)
        {
            // The flag confirms what the user could see when typing it, not what happens days later.
            var status = session.Status;
            confirmFirstPlan &= status.State is not (SyncState.Idle or SyncState.Waiting) && status.Totals.Changes == 0;
            if (confirmFirstPlan && status.Hold is { } hold)
                confirmFirstPlan = !session.Confirm(hold.Id);
            else if (!cancellationToken.IsCancellationRequested)
                output.State(status);
        }

        output.Summary(session.Status, isFinished: false);
        await watching;
    }
}
