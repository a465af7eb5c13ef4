using Holdfast.Agent.Declarations;
using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Syncs;
using Holdfast.Configuration;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Nodes;
using Holdfast.Store;
using Holdfast.Store.Backup;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Backups;

/// <summary>Decides what a cluster may receive from a backup. Pure.</summary>
internal static class RestoreTarget
{
    /// <summary>Refuses to give a database's role the definition of another database of that name.</summary>
    /// <exception cref="HoldfastException">Code <c>declaration.invalid</c>.</exception>
    public static void RequireSameDatabases(ClusterView backup, ClusterView present)
    {
        var conflicts =
            from role in present.Roles.Values.Select(one => one.Value)
            where !role.Deleting && backup.Roles.ContainsKey(role.Name)
            from problem in DatabaseChanges.ValidateIdentity(role, backup.Roles[role.Name].Value)
            select (role.Name, problem);
        if (conflicts.ToList() is [var (name, first), ..])
            throw new HoldfastException(
                ErrorKind.Invalid,
                "declaration.invalid",
                $"The backup's role {name} is not the present database. {first.Path}: {first.Message}",
                $"Nothing was changed. Run 'holdfast role delete {name}', which keeps its data, and restore again."
            );
    }

    /// <summary>Refuses the changes to a role's storage that <c>apply</c> would refuse.</summary>
    /// <exception cref="HoldfastException">Code <c>declaration.invalid</c>.</exception>
    public static void RequireSafeStorage(ClusterView backup, ClusterView present)
    {
        var roles = backup.Roles.Values.Select(role => role.Value).ToList();
        var problems =
            from role in roles
            let before = present.Roles.GetValueOrDefault(role.Name).Value
            where !role.Deleting && role != before
            let after = role with
            {
                Successions = before?.Successions ?? role.Successions,
            }
            from problem in StorageChanges.Validate(before, after, present, roles)
            select problem;
        if (problems.FirstOrDefault() is { } first)
            throw new HoldfastException(
                ErrorKind.Invalid,
                "declaration.invalid",
                $"The backup cannot be restored. {first.Path}: {first.Message}",
                "Nothing was changed."
            );
    }

    /// <exception cref="HoldfastException">Code <c>restore.not-empty</c>.</exception>
    public static void RequireEmpty(ClusterBackup backup, StoreView present)
    {
        var view = ViewBuilder.After(
            ClusterView.Empty,
            new StoreChange(1, [.. present.Records.Select(one => new StoreChange.Item(one.Key, one.Value.Value))])
        );
        var wanted = backup.ToView();
        var isRepeated = view.Settings?.Predecessors?.Any(former => former.Id == backup.Cluster.Id) == true;
        List<string> obstacles =
        [
            .. view
                .Roles.Values.Select(role => role.Value)
                .Where(role => !MayExist(role))
                .Select(role => role.Name.Value),
            .. view.Unreadable.Keys.Where(key => key.StartsWith(RegistryKeys.Roles, StringComparison.Ordinal)),
        ];
        if (obstacles.Count == 0)
            return;
        throw new HoldfastException(
            ErrorKind.Conflict,
            "restore.not-empty",
            $"The backup is from another cluster, {backup.Cluster.Name} ({backup.Cluster.Id}), and this one already "
                + $"has {Plural.Of(obstacles.Count, "role")}: {string.Join(", ", obstacles)}.",
            isRepeated ? "To restore it again, stop these roles first." : "Restore it into a newly created cluster."
        );

        // An interrupted restore leaves the backup's own roles, and the console runs a rebuild as a job.
        bool MayExist(RoleSpec role) =>
            role.Name == ManagementRole.Name
            || (
                wanted.Roles.GetValueOrDefault(role.Name).Value is { } saved
                && role == SyncMemberships.Assign(role, saved, view.Settings?.Format ?? 0)
            )
            || (role.IsJobOnly() && role.Resources[0].Text("run") == RecoverJob.Kind.Name)
            || (isRepeated && (role.IsJobOnly() || role.Desired == DesiredState.Offline));
    }

    /// <summary>Omits a management role that the nodes cannot run, and adds that to its problems.</summary>
    public static (ClusterBackup Backup, List<RestoreProblem> Problems) SkipUnusableManagement(
        ClusterBackup backup,
        List<RestoreProblem> problems
    )
    {
        if (!problems.Exists(IsOfManagement))
            return (backup, problems);

        const string Note = " The backup's management role is therefore not restored.";
        var records = backup.Records.Remove(RegistryKeys.Role(ManagementRole.Name));
        var noted = problems.ConvertAll(one => IsOfManagement(one) ? one with { Message = one.Message + Note } : one);
        return (backup with { Records = records }, noted);

        static bool IsOfManagement(RestoreProblem problem) => problem.Role == ManagementRole.Name.Value;
    }
}
