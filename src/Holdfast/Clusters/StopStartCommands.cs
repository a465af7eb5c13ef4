using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.DryRuns;
using Holdfast.Cli.Roles;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Syncs;

namespace Holdfast.Cli.Clusters;

/// <summary><c>holdfast cluster stop</c> and <c>holdfast cluster start</c></summary>
internal static class StopStartCommands
{
    public static Verb Stop()
    {
        var (yes, timeout) = (Confirmation.Option(), Arguments.Timeout());
        // Always waits, because the next step is usually a power-off. The option exists for symmetry.
        var wait = new Option<bool>("--wait") { Description = "Wait until all roles are offline (always on)." };
        return new Verb(
            "stop",
            "Stop all roles and jobs cleanly, for example before a power-off.",
            "holdfast cluster stop",
            "holdfast cluster stop --yes --timeout 10m"
        )
        {
            yes,
            wait,
            timeout,
        }
            .Destructive((run, stop) => ClusterPreviews.StopAsync(run.Agent, stop))
            .Does(
                async (run, cancellationToken) =>
                {
                    Confirmation.Ask(run, yes, "Stop all roles and jobs until 'holdfast cluster start'?");
                    var done = await run.Agent.CallAsync(ClusterApi.Stop, cancellationToken);
                    var begun = run.Surroundings.Time.GetTimestamp();
                    await WaitAsync(run, done, run.Get(timeout), IsStopped, cancellationToken);
                    await WaitForSyncsAsync(run, begun, run.Get(timeout), cancellationToken);
                    run.Report.Done(new Done("The cluster is stopped. To start it again: holdfast cluster start"));
                }
            );
    }

    public static Verb Start()
    {
        var (wait, timeout) = (Arguments.Wait(), Arguments.Timeout());
        return new Verb("start", "Start the roles and jobs of a stopped cluster.", "holdfast cluster start --wait")
        {
            wait,
            timeout,
        }.Does(
            async (run, cancellationToken) =>
            {
                var done = await run.Agent.CallAsync(ClusterApi.Start, cancellationToken);
                if (run.Get(wait))
                {
                    await WaitAsync(run, done, run.Get(timeout), IsStarted, cancellationToken);
                    done = new Done("The cluster is started.");
                }

                run.Report.Done(done);
            }
        );
    }

    private static bool IsStopped(RoleSummary role) =>
        IsFree(role.Phase) && (role.Instances ?? role.Members ?? []).All(instance => IsFree(instance.Phase));

    private static bool IsFree(PlacementPhase phase) => phase is PlacementPhase.Released or PlacementPhase.Failed;

    private static bool IsStarted(RoleSummary role) => role is { State: "online" } or { Desired: DesiredState.Offline };

    private static async Task WaitAsync(
        Invocation run,
        Done request,
        TimeSpan limit,
        Func<RoleSummary, bool> reached,
        CancellationToken cancellationToken
    )
    {
        var roles = (await StatusStream.FirstAsync(run, cancellationToken)).Roles;
        var names = roles.Select(role => role.Name).Where(name => name != ClusterStop.ExemptRole.Value).ToList();
        if (names.Count > 0)
            await RoleWait.UntilAsync(run, names, request.Message, limit, IsDone, before: null, cancellationToken);

        bool IsDone(RoleSummary? role) => role is null || reached(role);
    }

    // The status stream has no syncs, so they are polled.
    private static async Task WaitForSyncsAsync(
        Invocation run,
        long begun,
        TimeSpan limit,
        CancellationToken cancellationToken
    )
    {
        var time = run.Surroundings.Time;
        foreach (var sync in (await run.Agent.CallAsync(SyncApi.List, cancellationToken)).Syncs)
        {
            while (!IsStopped((await run.Agent.CallAsync(RoleApi.Get.At(sync.Name), cancellationToken)).Summary))
            {
                if (time.GetElapsedTime(begun) >= limit)
                {
                    throw new WaitTimeoutException(
                        $"Timed out after {Durations.Format(limit)}: sync {sync.Name} has not stopped.",
                        $"The operation continues in the background; see 'holdfast sync show {sync.Name}'."
                    );
                }

                await Task.Delay(TimeSpan.FromMilliseconds(200), time, cancellationToken);
            }
        }
    }
}
