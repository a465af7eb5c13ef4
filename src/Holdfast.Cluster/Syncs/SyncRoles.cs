using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;

namespace Holdfast.Cluster.Syncs;

/// <summary>Which roles are syncs, and how they differ from other jobs.</summary>
public static class SyncRoles
{
    private static readonly TimeSpan MaxRestartDelay = TimeSpan.FromMinutes(1);

    /// <summary>The roles that are syncs, except those being deleted.</summary>
    public static IEnumerable<RoleSpec> Syncs(this ClusterView view) =>
        view.Roles.Values.Select(role => role.Value).Where(role => role is { Sync: not null, Deleting: false });

    public static bool IsSync(this ClusterView view, RoleName role) =>
        view.Roles.GetValueOrDefault(role).Value?.Sync is not null;

    /// <summary>Whether a job is a monitor, which never ends and therefore takes no job slot.</summary>
    public static bool IsMonitor(this ClusterView view, RoleName job) =>
        view.Roles.GetValueOrDefault(job).Value?.Sync is { IsMonitor: true };

    /// <summary>The names of the syncs that have a matching endpoint.</summary>
    public static List<RoleName> SyncsWith(this ClusterView view, Func<SyncEndpointSpec, bool> endpoint) =>
        [.. view.Syncs().Where(role => role.Sync!.Endpoints.Any(endpoint)).Select(role => role.Name)];

    /// <summary>The extra pause before a monitor restarts. It doubles with each run that fails quickly.</summary>
    public static TimeSpan RestartDelay(JobLedger ledger)
    {
        var failures = ledger
            .Runs.TakeWhile(run => run.State == JobState.Failed && run.Ended - run.Started < MaxRestartDelay)
            .Count();
        return failures < 2
            ? TimeSpan.Zero
            : TimeSpan.FromSeconds(Math.Min(Math.Pow(2, failures - 2), MaxRestartDelay.TotalSeconds));
    }
}
