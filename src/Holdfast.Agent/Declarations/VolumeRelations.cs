using Holdfast.Agent.Resources.Disks;
using Holdfast.Agent.Resources.Shares;
using Holdfast.Agent.Resources.VirtualMachines;
using Holdfast.Agent.Resources.Volumes;
using Holdfast.Cluster.Migration;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Volumes;
using Holdfast.Configuration;

namespace Holdfast.Agent.Declarations;

/// <summary>Checks shared volumes against each other and against the roles that depend on them.</summary>
internal static class VolumeRelations
{
    /// <param name="isComplete">False if roles that are not in <paramref name="all"/> may exist in the cluster.</param>
    public static IEnumerable<SpecProblem> Validate(
        RoleSpec role,
        Dictionary<RoleName, RoleSpec> all,
        bool isComplete
    ) =>
        [
            .. CheckNames(role, all, isComplete),
            .. CheckShares(role, all),
            .. CheckGuests(role, all.Values),
            .. CheckConflicts(role, all.Values),
        ];

    /// <summary>A role cannot become or cease to be a volume while it runs or other roles depend on it.</summary>
    public static IEnumerable<SpecProblem> ValidateChange(
        RoleSpec? before,
        RoleSpec after,
        ClusterView view,
        IEnumerable<RoleSpec> all
    )
    {
        if (before is null || before.Volume?.Resource == after.Volume?.Resource)
            yield break;
        var (name, at) = (after.Name, $"roles.{after.Name}.resources");
        if (view.Placements.Values.Any(placement => placement.Value.Role.Role == name && !placement.Value.IsFree))
            yield return new(
                at,
                $"adds, renames or removes a shared-volume; first run 'holdfast role stop {name} --wait'."
            );
        if (after.Volume is null && all.FirstOrDefault(other => other.SharedVolumes.Contains(name)) is { } dependent)
            yield return new(at, $"removes the shared-volume that role {dependent.Name} depends on.");
    }

    /// <summary>Gives each volume without a port its present one, or else the first free one.</summary>
    public static List<RoleSpec> AssignPorts(IReadOnlyList<RoleSpec> declared, ClusterView view)
    {
        var used = declared.Concat(view.Roles.Values.Select(role => role.Value)).Select(PortOf).ToHashSet();
        return
        [
            .. declared.Select(role =>
                role.Volume is null || PortOf(role) is not null
                    ? role
                    : VolumeSettings
                        .Find(role)!
                        .WithPort(PortOf(view.Roles.GetValueOrDefault(role.Name).Value) ?? Next())
            ),
        ];

        int Next() => Enumerable.Range(VolumeSettings.FirstPort, used.Count + 1).First(port => used.Add(port));
    }

    /// <exception cref="HoldfastException">Code <c>role.in-use</c>.</exception>
    public static void RequireNoDependents(ClusterView view, RoleName volume)
    {
        if (view.DependentsOf(volume).FirstOrDefault(role => !role.Deleting) is not { } dependent)
            return;
        throw new HoldfastException(
            ErrorKind.Conflict,
            "role.in-use",
            $"Role {dependent.Name} depends on shared volume {volume}. Nothing was changed.",
            $"Remove {volume} from its shared-volumes, or delete that role first."
        );
    }

    /// <summary>The mount points of the volumes that a role depends on.</summary>
    public static IEnumerable<string> PathsOf(RoleSpec role, IReadOnlyDictionary<RoleName, RoleSpec> all) =>
        role.SharedVolumes.Select(name => PathOf(all.GetValueOrDefault(name))).OfType<string>();

    /// <summary>The mount points of a role's volumes that a node cannot read now: they are empty, or a read would wait.</summary>
    public static IEnumerable<string> UnavailablePathsOf(
        RoleSpec role,
        IEnumerable<RoleSpec> declared,
        ClusterView view,
        NodeName node
    ) =>
        from name in role.SharedVolumes
        let present = view.Roles.GetValueOrDefault(name).Value
        let path = PathOf(declared.FirstOrDefault(other => other.Name == name) ?? present)
        where path is not null && (path != PathOf(present) || !view.IsServing(name) || !view.IsServing(name.On(node)))
        select path;

    private static string? PathOf(RoleSpec? role) => role?.Volume is null ? null : VolumeSettings.Find(role)?.Path;

    private static int? PortOf(RoleSpec? role) =>
        role?.Volume is null ? null : VolumeSettings.Find(role)?.Resource.Port();

    private static IEnumerable<SpecProblem> CheckNames(
        RoleSpec role,
        Dictionary<RoleName, RoleSpec> all,
        bool isComplete
    )
    {
        var at = $"roles.{role.Name}.shared-volumes";
        if (role is { Replication: not null, SharedVolumes.IsEmpty: false })
            yield return new(at, "cannot be used with a postgresql resource, whose members each have their own data.");
        foreach (var name in role.SharedVolumes)
        {
            if (all.TryGetValue(name, out var named) ? named is { Volume: not null, Deleting: false } : !isComplete)
                continue;
            var volumes = all.Values.Where(other => other is { Volume: not null, Deleting: false });
            yield return new(
                at,
                NearestName.Sentence("shared volume", name.Value, volumes.Select(one => one.Name.Value))
            );
        }
    }

    private static IEnumerable<SpecProblem> CheckShares(RoleSpec role, Dictionary<RoleName, RoleSpec> all) =>
        role.SharedVolumes.IsEmpty || !role.SharedVolumes.All(all.ContainsKey)
            ? []
            : from share in role.Resources
            where share.Type == FileShareType.TypeName
            from key in (string[])["path", "state"]
            let path = share.Text(key)
            where path is not null && RoleDisks.Find(role, share, path) is null
            where !PathsOf(role, all).Any(volume => RoleDisks.IsWithin(path, volume))
            select new SpecProblem(
                ResourceProperties.PathOf(role, share, key),
                $"{path} is not on a disk in depends-on or a volume in shared-volumes; move it to one of them."
            );

    // Without the dependency, a drain would unmount the disks of a guest that is still migrating.
    private static IEnumerable<SpecProblem> CheckGuests(RoleSpec role, IEnumerable<RoleSpec> all) =>
        from user in role.Volume is null ? [role] : all
        from guest in user.Resources
        where guest.Type == VirtualMachineRoles.ResourceType && !user.Deleting
        from volume in role.Volume is null ? all : [role]
        where !volume.Deleting && !user.SharedVolumes.Contains(volume.Name) && PathOf(volume) is not null
        from file in GuestSettings.FilesOf(guest).Where(file => RoleDisks.IsWithin(file, PathOf(volume)!)).Take(1)
        select new SpecProblem(
            $"roles.{role.Name}.resources.{role.Volume?.Resource ?? guest.Name}",
            $"{file} is on shared volume {volume.Name}; add {volume.Name} to the shared-volumes of role {user.Name}."
        );

    private static IEnumerable<SpecProblem> CheckConflicts(RoleSpec role, IEnumerable<RoleSpec> all)
    {
        var mounts = role.Resources.Where(resource => RoleDisks.FolderOf(resource) is not null).ToList();
        if (mounts.Count == 0)
            yield break;
        foreach (var other in all.Where(other => other.Name != role.Name && (role.Volume ?? other.Volume) is not null))
        {
            var overlaps =
                from own in mounts
                from theirs in other.Resources.Select(RoleDisks.FolderOf).OfType<string>()
                where RoleDisks.Overlap(RoleDisks.FolderOf(own)!, theirs)
                select new SpecProblem(
                    $"roles.{role.Name}.resources.{own.Name}",
                    $"{RoleDisks.FolderOf(own)} overlaps {theirs} of role {other.Name}; choose another directory."
                );
            foreach (var overlap in overlaps)
                yield return overlap;
            if (PortOf(role) is { } port && port == PortOf(other))
            {
                yield return new(
                    $"roles.{role.Name}.resources.{role.Volume!.Resource}.{VolumeSettings.PortKey}",
                    $"{port} is the port of shared volume {other.Name}; choose another or remove this key."
                );
            }
        }
    }
}
