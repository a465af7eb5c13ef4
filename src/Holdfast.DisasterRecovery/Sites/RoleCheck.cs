using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Nodes;

namespace Holdfast.DisasterRecovery.Sites;

/// <param name="RtoSeconds">When the role was first online, which includes its probes; null if it never was.</param>
/// <param name="Problem">Why it is not online at the end; null if it is.</param>
internal sealed record RoleResult(string Role, double? RtoSeconds, string? Problem);

/// <summary>Watches the roles of a recovered cluster come online.</summary>
internal static class RoleCheck
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    /// <summary>The last step of a recovery of nodes. It fails unless all roles that should run are online.</summary>
    public static ScenarioStep StepOf(RecoveryPlan plan) => new("roles", "Wait for all roles", async (context, stop) =>
        {
            var cluster = await context.ConnectAsync(plan.ClusterId, stop);
            if (plan.Scenario == NodesPlanner.Scenario && (await cluster.CallAsync(ClusterApi.Get, stop)).Stopped)
            {
                throw new HoldfastException(
                    ErrorKind.Conflict,
                    "recover.cluster-stopped",
                    $"The nodes are up, but cluster {plan.Cluster} is stopped.",
                    "Run 'holdfast cluster start' on a node. If the storage is lost too, then cancel this recovery and run 'holdfast recover storage'."
                );
            }

            RequireOnline(await RunAsync(context, plan.ClusterId, context.Time.GetTimestamp(), stop));
        });

    /// <summary>Returns when all roles that should run are online or have failed, or after the limit.</summary>
    /// <param name="started">The timestamp from which the RTO is counted.</param>
    public static async Task<List<RoleResult>> RunAsync(
        DisasterRecoveryContext context,
        string clusterId,
        long started,
        CancellationToken cancellationToken
    )
    {
        var (cluster, time) = (await context.ConnectAsync(clusterId, cancellationToken), context.Time);
        var since = time.GetTimestamp();
        Dictionary<string, double?> online = [];
        while (true)
        {
            List<RoleSummary> roles = [];
            await Retry.WhileAsync(
                context,
                Limit,
                error => error.Kind == ErrorKind.Unavailable,
                async () =>
                    roles = [.. (await cluster.CallAsync(ClusterApi.Get, cancellationToken)).Roles.Where(ShouldRun)],
                cancellationToken
            );
            foreach (var role in roles.Where(IsOnline))
                online.TryAdd(role.Name, Math.Round(time.GetElapsedTime(started).TotalSeconds, 1));
            if (
                roles.All(role => IsOnline(role) || role.Phase == PlacementPhase.Failed)
                || time.GetElapsedTime(since) > Limit
            )
                return
                [
                    .. roles.Select(role => new RoleResult(
                        role.Name,
                        online.GetValueOrDefault(role.Name),
                        IsOnline(role) ? null : $"{role.State} ({role.Reason})"
                    )),
                ];
            await Task.Delay(Interval, time, cancellationToken);
        }
    }

    /// <exception cref="HoldfastException">Code <c>recover.roles-offline</c>.</exception>
    public static void RequireOnline(IEnumerable<RoleResult> roles)
    {
        var problems = roles.Where(role => role.Problem is not null).Select(role => $"{role.Role} is {role.Problem}");
        if (string.Join("; ", problems) is [_, ..] offline)
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "recover.roles-offline",
                $"The nodes run on the appliance, but not all roles are online: {offline}.",
                "On a node, see 'holdfast role explain', then repair or stop each of them."
            );
        }
    }

    private static bool ShouldRun(RoleSummary role) =>
        role is { Desired: DesiredState.Online, Resources: not [{ Type: JobRoles.ResourceType }] };

    private static bool IsOnline(RoleSummary role) => role.State == "online";
}
