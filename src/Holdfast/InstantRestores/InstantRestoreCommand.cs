using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Recoveries;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Recoveries;
using Holdfast.Workers.Recoveries.InstantRestores;
using Holdfast.Workers.Vaults;

namespace Holdfast.Cli.InstantRestores;

/// <summary>Runs an instant restore in the foreground or detached, and prints its progress.</summary>
internal static class InstantRestoreCommand
{
    /// <summary>Call it before opening the vault: without <c>--foreground</c>, another process does the work.</summary>
    public static async Task<int> RunAsync(
        Invocation run,
        InstantRestoreRequest request,
        CancellationToken cancellationToken
    )
    {
        if (!Environment.IsPrivilegedProcess)
            throw new UsageException(
                "root-required",
                "--instant needs root.",
                "Use sudo, or restore without --instant."
            );
        Utf8Values.RequireUtf8(request.Target, "--target");
        var daemon = request.Foreground ? null : BackgroundServer.Current(run);
        if (!request.Foreground && daemon is null)
            return await BackgroundServer.StartAsync(run, cancellationToken);

        var served = request with
        {
            IsSupervised = request.Foreground || BackgroundServer.IsService(run),
            IsInRole = run.Variable("HOLDFAST_UNIT") is not null,
            OnReady = OnReady,
            OnHydrated = () => PrintHydrated(run),
        };
        await InstantRestore.RunAsync(run.ForRecovery(), served, cancellationToken);
        return (int)ExitCode.Ok;

        void OnReady(RecoveryStatus status)
        {
            var log = daemon is null || status.Progress!.IsComplete ? null : run.Recoveries().LogOf(status.Id);
            if (request.OnReady is { } print)
                print(status);
            else
                run.Report.Result(status, _ => PrintReady(run, status, log));
            if (log is not null)
                BackgroundServer.Detach(run, daemon!, log);
        }
    }

    private static void PrintReady(Invocation run, RecoveryStatus status, string? log)
    {
        var (progress, snapshot) = (status.Progress!, status.Snapshots[0][..8]);
        var outcome = progress.IsComplete
            ? $"Its restore of snapshot {snapshot} is already complete, so nothing was restored or mounted."
            : $"Hydrating {SizeText.Format(progress.TotalBytes - progress.DoneBytes)} "
                + $"of snapshot {snapshot} as recovery {status.Name}.{(log is null ? "" : $" Log: {log}")}";
        run.Report.Info($"{run.Report.Name(status.Location!)} is ready. {outcome}");
    }

    private static void PrintHydrated(Invocation run)
    {
        try
        {
            run.Report.Info("Hydration is complete. The files move into place when this recovery stops.");
        }
        catch (OutputClosedException)
        {
            // A supervisor may read only the ready line.
        }
    }
}
