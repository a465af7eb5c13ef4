using Holdfast.Blocks.Hydration;
using Holdfast.Blocks.State;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.DryRuns;
using Holdfast.Contracts;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Recoveries;
using Holdfast.Workers.Recoveries;

namespace Holdfast.Cli.Recoveries;

/// <summary><c>holdfast recovery stop</c> and <c>holdfast recovery resume</c></summary>
internal static class RecoveryStopCommands
{
    private static readonly TimeSpan StopLimit = TimeSpan.FromMinutes(2);

    public static Verb Stop()
    {
        var client = new RecoveryClient();
        var verb = new Verb("stop", "Stop a recovery and keep its changes.", "holdfast recovery stop vm-3fa85f");
        return client
            .AddTo(verb)
            .Destructive()
            .Does(
                async (run, cancellationToken) =>
                {
                    var recovery = await client.FindAsync(run, cancellationToken);
                    if (recovery.StopWarning() is { } warning)
                        run.Report.Warn(warning);
                    if (run.IsDryRun)
                    {
                        DryRun.Show(run, $"Would stop {RecoveryPreviews.Describe(recovery)} and keep its changes.");
                        return;
                    }

                    if (client.IsDirect(recovery))
                        await ShutDownAsync(run, recovery, cancellationToken);
                    else
                        await run.Agent.CallAsync(RecoveryApi.Stop.At(recovery.Id), cancellationToken);
                    await WaitUntilStoppedAsync(run, client, recovery, cancellationToken);
                    if (recovery is { Kind: RecoveryKind.InstantRestore, Role: null } && client.RanHere(recovery))
                        RequireFinished(run, recovery);
                    var isKept = !client.IsDirect(recovery) || StateDirectory.Exists(recovery.StateDirectory);
                    var next =
                        recovery.Role is not null ? $" Start it again: holdfast recovery resume {recovery.Name}"
                        : isKept && recovery.MayHaveChanges ? $" Its state is in {recovery.StateDirectory}."
                        : "";
                    run.Report.Done(new Done($"Stopped {recovery.Name}.{next}"));
                }
            );
    }

    public static Verb Resume()
    {
        var client = new RecoveryClient();
        return new Verb("resume", "Start a stopped recovery of a role again.", "holdfast recovery resume vm-3fa85f")
        {
            client.Name,
        }.Does(
            async (run, cancellationToken) =>
            {
                try
                {
                    var request = RecoveryApi.Resume.At(run.Get(client.Name));
                    run.Report.Done(await run.Agent.CallAsync(request, cancellationToken));
                }
                catch (HoldfastException error)
                    when (error.Code is "agent.not-running" or "node.unconfigured" or "recovery.not-found")
                {
                    const string Hint = "To resume a recovery that is not in a role, run its original command again.";
                    throw new HoldfastException(error.Kind, error.Code, error.Message, Hint, error);
                }
            }
        );
    }

    public static async Task WaitUntilStoppedAsync(
        Invocation run,
        RecoveryClient client,
        RecoveryInfo recovery,
        CancellationToken cancellationToken
    )
    {
        var isHere = client.IsDirect(recovery) || (recovery.Role is null && client.RanHere(recovery));
        var start = run.Surroundings.Time.GetTimestamp();
        while (!await HasStoppedAsync() || (isHere && IsLocked(recovery.StateDirectory)))
        {
            if (run.Surroundings.Time.GetElapsedTime(start) >= StopLimit)
            {
                throw new WaitTimeoutException(
                    $"The recovery {recovery.Name} has not stopped after {Durations.Format(StopLimit)}.",
                    "Check its output or the log of its role."
                );
            }

            await RecoveryClient.PauseAsync(run, cancellationToken);
        }

        async Task<bool> HasStoppedAsync() =>
            await client.RefreshAsync(run, recovery, cancellationToken)
                is null
                    or { State: RecoveryState.Stopped or RecoveryState.Failed };
    }

    private static async Task ShutDownAsync(Invocation run, RecoveryInfo recovery, CancellationToken cancellationToken)
    {
        try
        {
            var reply = await run.Recoveries()
                .Control.SendAsync(recovery.Id, new RecoveryCommand.Shutdown(), cancellationToken);
            foreach (
                var problem in reply.Status?.Problems.Where(one => one.Code == InstantServer.ForeignFilesCode) ?? []
            )
                run.Report.Warn($"{problem.Message} [{problem.Code}]");
        }
        catch (HoldfastException error) when (error.Code is "recovery.not-running" or "recovery.command-failed")
        {
            // It ended before it could reply. The wait decides.
        }
    }

    /// <summary>Repeats a finish that the server did not complete, so that its error is this command's.</summary>
    private static void RequireFinished(Invocation run, RecoveryInfo recovery)
    {
        if (InstantDirectory.Find(recovery.StateDirectory) is not { IsHydrated: true } directory)
            return;
        try
        {
            using var state = StateDirectory.Open(directory.StatePath);
            directory.Finish(run.Report.Warn);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new HoldfastException(
                ErrorKind.Unavailable,
                "restore.write-failed",
                $"{recovery.Name} has stopped, but its files are not in place in {directory.Target}: {error.Message.TrimEnd('.')}.",
                "Fix the cause, and run the restore command again. The restored files are intact.",
                error
            );
        }
    }

    private static bool IsLocked(string stateDirectory)
    {
        try
        {
            StoppedRecovery.Open(stateDirectory)?.Dispose();
            return false;
        }
        catch (HoldfastException error) when (error.Code == "recovery.running")
        {
            return true;
        }
    }
}
