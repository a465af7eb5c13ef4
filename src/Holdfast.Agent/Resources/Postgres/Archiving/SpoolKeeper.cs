using Holdfast.Agent.Resources.Processes;
using Holdfast.Cluster.Planning;
using Holdfast.Leash.Protocol;

namespace Holdfast.Agent.Resources.Postgres.Archiving;

/// <summary>Removes from one member's spool what the vaults have, and keeps the spool from filling the disk.</summary>
/// <param name="addEvent">Records an event from its kind and message.</param>
internal sealed class SpoolKeeper(
    ResourceContext context,
    string dataDirectory,
    string user,
    Action<string, string> addEvent
)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(5);

    private Task _running = Task.CompletedTask;
    private long? _began;

    /// <summary>Gets what is wrong with the spool, with the next step.</summary>
    public string? Problem { get; private set; }

    private string Unit => $"{context.Unit}.spool";

    /// <summary>
    /// Starts a pass if one is due. Call it only while the member follows the primary or is the primary: otherwise the
    /// spool may hold diverged WAL that has not been set aside.
    /// </summary>
    public void Tend(ClusterView view)
    {
        var interval = DatabaseJobs.WalJobsOf(view, context.Role.Name).Any() ? Interval : Interval * 60;
        if (!_running.IsCompleted || (_began is { } began && context.Time.GetElapsedTime(began) < interval))
            return;
        _began = context.Time.GetTimestamp();
        _running = RunAsync(WalArchiving.StoredByAll(view, context.Role.Name));
    }

    /// <summary>Ends a running pass. Call it before the data directory is replaced or the member goes offline.</summary>
    public async Task StopAsync(CancellationToken cancellationToken)
    {
        if (_running.IsCompleted)
            return;
        await context.Leash.StopAsync(Unit, SignalNames.Kill, TimeSpan.Zero, cancellationToken);
        await _running.WaitAsync(cancellationToken);
    }

    private async Task RunAsync(SpoolLimit limit)
    {
        var (role, node) = (context.Role.Name.Role, context.Node);
        try
        {
            var usage = await TrimAsync(limit);
            var size = $"{usage.Bytes >> 20} MiB";
            if (usage.MustBeDiscarded)
            {
                await TrimAsync(SpoolLimit.Everything);
                addEvent(
                    "database.spool-discarded",
                    $"Discarded {size} of spooled WAL of {role} on {node}, because the disk was nearly full. "
                        + "The backups may have a gap. Fix the WAL backup job, then take a base backup."
                );
            }

            Report(
                usage.IsLarge
                    ? $"The WAL spool of {role} on {node} holds {size} that is not in a vault. "
                        + "Check its WAL backup jobs with 'holdfast job list'."
                    : null
            );
        }
        catch (LeashRefusedException refusal) when (refusal.Code != "leash.failed")
        {
            // The member is losing its lease or its placement.
        }
        catch (Exception error) when (error is HoldfastException or LeashRefusedException or IOException)
        {
            Report($"The WAL spool of {role} on {node} cannot be trimmed: {error.Message}");
        }
    }

    private void Report(string? problem)
    {
        if (problem is not null && Problem is null)
            addEvent("database.spool-growing", problem);
        Problem = problem;
    }

    private async Task<SpoolUsage> TrimAsync(SpoolLimit limit)
    {
        try
        {
            var result = await context.Leash.RunAsync(
                new()
                {
                    Unit = Unit,
                    Warrant = context.Warrant,
                    Command = limit.TrimCommand(dataDirectory),
                    User = user,
                    Timeout = Timeout,
                },
                CancellationToken.None
            );
            return result.ExitCode == 0
                ? SpoolUsage.Parse(result.Output)
                : throw ResourceFailure.Of("spool-failed", ResourceFailure.LastLine(result.Output));
        }
        finally
        {
            await context.Leash.StopAsync(Unit, SignalNames.Kill, TimeSpan.Zero, CancellationToken.None);
        }
    }
}
