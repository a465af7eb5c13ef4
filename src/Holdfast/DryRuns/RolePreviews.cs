using Holdfast.Agent.Declarations;
using Holdfast.Cli.CommandLine;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts;
using Holdfast.Contracts.Client;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.History;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Syncs;

namespace Holdfast.Cli.DryRuns;

/// <summary>Dry runs of the commands that stop, move or delete roles and resources.</summary>
internal static class RolePreviews
{
    public static async Task<string[]> StopAsync(NodeApiClient agent, string name, CancellationToken stop)
    {
        var (role, cluster) = await FindControllableAsync(agent, name, stop);
        return
        [
            $"Would take {Describe(role)} offline.",
            .. Resources(role),
            .. DiskNote(role, "The stop would end them, unless the disk has force-unmount: no."),
            .. DryRun.List("Roles that depend on it would stop first", Dependents(cluster, name)),
        ];
    }

    public static async Task<string[]> MoveAsync(
        NodeApiClient agent,
        string name,
        string? target,
        CancellationToken stop
    )
    {
        var (role, cluster) = await FindControllableAsync(agent, name, stop);
        if (role.Instances is not null)
            throw new HoldfastException(
                ErrorKind.Conflict,
                "role.everywhere",
                $"{name} runs on every possible owner and cannot be moved."
            );
        RequireOnline(role);
        if (target is not null)
            NodePreviews.Find(cluster, target);
        if (role.Phase == PlacementPhase.Releasing && target == role.Owner)
            return [$"Would start {Describe(role)} there again, if it cannot be stopped."];

        var candidates = (await agent.CallAsync(RoleApi.Explain.At(name), stop)).Candidates;
        var hint = $"'holdfast role explain {name}' shows why.";
        var chosen = candidates.FirstOrDefault(one =>
            one.Eligible && one.Node.Value != role.Owner && (target is null || one.Node.Value == target)
        )
            ?? throw (
                target is null
                    ? new HoldfastException(
                        ErrorKind.Conflict,
                        "role.nowhere-to-go",
                        $"No other node can run {name}.",
                        hint
                    )
                    : new HoldfastException(
                        ErrorKind.Conflict,
                        "node.not-eligible",
                        $"Role {name} cannot move from {role.Owner} to {target}.",
                        hint
                    )
            );
        return
        [
            $"Would move {Describe(role)} to {chosen.Node}.",
            .. Resources(role),
            .. DiskNote(role, "The move is refused if there are any."),
        ];
    }

    public static async Task<string[]> FailbackAsync(
        NodeApiClient agent,
        string name,
        bool decline,
        CancellationToken stop
    )
    {
        var detail = await agent.CallAsync(RoleApi.Get.At(name), stop);
        var role = detail.Summary;
        if (decline)
            return [$"Would decline the failback of {Describe(role)}."];

        RequireNoMaintenance(name, role.Maintenance);
        RequireOnline(role);
        var candidates = (await agent.CallAsync(RoleApi.Explain.At(name), stop)).Candidates;
        var target = DeclarationReader
            .Read(detail.Declaration, name, null)
            .Roles.SelectMany(spec => spec.PreferredOwners)
            .Select(node => node.Value)
            .TakeWhile(node => node != role.Owner)
            .FirstOrDefault(node => candidates.Any(one => one.Eligible && one.Node.Value == node))
            ?? throw new HoldfastException(
                ErrorKind.Conflict,
                "role.nowhere-better",
                $"{name} has no eligible preferred owner that ranks above {role.Owner}.",
                $"'holdfast role explain {name}' shows why."
            );
        return await MoveAsync(agent, name, target, stop);
    }

    /// <param name="alsoDeleted">The roles and syncs that the same command deletes, and that cannot block it.</param>
    public static async Task<string[]> DeleteAsync(
        NodeApiClient agent,
        string name,
        string[] alsoDeleted,
        CancellationToken stop
    )
    {
        var role = (await agent.CallAsync(RoleApi.Get.At(name), stop)).Summary;
        var cluster = await agent.CallAsync(ClusterApi.Get, stop);
        if (cluster.Syncs.Contains(name))
            throw new HoldfastException(
                ErrorKind.Conflict,
                "role.is-sync",
                $"{name} is a sync. Nothing was changed.",
                $"To delete it: holdfast sync delete {name}"
            );
        RequireNoMaintenance(name, cluster.Maintenance);

        var users = Dependents(cluster, name).ToList();
        if (cluster.Syncs.Count > 0)
        {
            var syncs = (await agent.CallAsync(SyncApi.List, stop)).Syncs;
            users.AddRange(syncs.Where(sync => sync.Endpoints.Any(one => one.Role == name)).Select(sync => sync.Name));
        }

        if (
            role.Members is not null
            && cluster.Roles.Any(one => one.Name == ManagementRole.Name.Value && one.State == "online")
            && (await agent.CallAsync(HistoryApi.GetStatus, stop)).Database == name
        )
            users.Add("the management history");
        if (users.Except(alsoDeleted).FirstOrDefault() is { } user)
            throw new HoldfastException(
                ErrorKind.Conflict,
                "role.in-use",
                $"Role {name} is used by {user}.",
                "Remove that dependency first."
            );
        return [$"Would stop and delete {Describe(role)}.", .. Resources(role)];
    }

    public static async Task<string[]> ChangeResourceAsync(
        NodeApiClient agent,
        string action,
        string roleName,
        string name,
        CancellationToken stop
    )
    {
        var (role, _) = await FindControllableAsync(agent, roleName, stop);
        var instances = role.Instances ?? role.Members ?? [];
        var resource = role.Resources.Concat(instances.SelectMany(one => one.Resources))
            .FirstOrDefault(one => one.Name == name)
            ?? throw new HoldfastException(
                ErrorKind.NotFound,
                "resource.not-found",
                $"Role {roleName} has no resource {name}.",
                "See 'holdfast role show'."
            );
        return
        [
            $"Would {action} {resource.Type} {name} ({resource.State}) of {Describe(role)}, and any resources that depend on it.",
        ];
    }

    public static async Task<string[]> ReleaseAsync(
        NodeApiClient agent,
        string name,
        bool force,
        CancellationToken stop
    )
    {
        var role = (await agent.CallAsync(RoleApi.Get.At(name), stop)).Summary;
        if (role.WriteBack is not { } recovery)
            return [$"No recovery holds role {name}."];
        if (recovery.IsPartial() && !force)
            throw new HoldfastException(
                ErrorKind.Conflict,
                "role.recovering",
                $"The disks of role {name} are only partly recovered.",
                "Resume the recovery, or see 'holdfast recover release --help'."
            );
        return
        [
            $"Would release role {name} and {(recovery.StartsOnRelease() ? "start it" : "leave it stopped")}.",
            .. DryRun.List(
                "Half-written disks",
                recovery.AllDisks().Where(disk => disk.IsHalfWritten()).Select(disk => disk.Order.Disk)
            ),
        ];
    }

    public static string Describe(RoleSummary role) =>
        Phrases.OwnersOf(role) is var owners && owners == Phrases.Nothing
            ? $"role {role.Name} ({role.State})"
            : $"role {role.Name} ({role.State} on {owners})";

    public static void RequireNoMaintenance(string role, Maintenance? maintenance)
    {
        if (maintenance is not null)
            throw new HoldfastException(
                ErrorKind.Conflict,
                "role.in-maintenance",
                $"Role {role} is in maintenance until {Phrases.Instant(maintenance.Until)}.",
                "End maintenance first."
            );
    }

    private static void RequireOnline(RoleSummary role)
    {
        if (role.Desired == DesiredState.Offline || role.Owner is null)
            throw new HoldfastException(
                ErrorKind.Conflict,
                "role.not-online",
                $"Role {role.Name} is {role.State}.",
                $"Start it first: holdfast role start {role.Name}"
            );
    }

    private static async Task<(RoleSummary, ClusterStatus)> FindControllableAsync(
        NodeApiClient agent,
        string name,
        CancellationToken stop
    )
    {
        var role = (await agent.CallAsync(RoleApi.Get.At(name), stop)).Summary;
        var cluster = await agent.CallAsync(ClusterApi.Get, stop);
        RequireNoMaintenance(name, role.Maintenance ?? cluster.Maintenance);
        return (role, cluster);
    }

    private static string[] Resources(RoleSummary role) =>
        DryRun.List("Its resources", role.Resources.Select(one => $"{one.Name} ({one.Type})"));

    private static string[] DiskNote(RoleSummary role, string consequence) =>
        role.Owner is not null && role.Resources.Any(one => one.Type == "disk")
            ? [$"A dry run does not look for other processes that use its disks. {consequence}"]
            : [];

    private static IEnumerable<string> Dependents(ClusterStatus cluster, string volume) =>
        cluster.ClusterVolumes?.FirstOrDefault(one => one.Name == volume)?.Dependents.Select(one => one.Role) ?? [];
}
