using Holdfast.Agent.Resources;
using Holdfast.Agent.Resources.Disks;
using Holdfast.Agent.Resources.Volumes;
using Holdfast.Cluster.Data;
using Holdfast.Cluster.Devices;
using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Migration;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Volumes;
using Holdfast.Configuration;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Agent.DisasterRecovery;

/// <summary>Derives a cluster's layout from its records.</summary>
internal static class ClusterLayouts
{
    public static ClusterLayout Of(ClusterView view)
    {
        var nodes = view.Nodes.Values.Select(node => node.Value).Where(n => n.Intent != NodeIntent.Evicted).ToList();
        return new(
            view.Settings?.Name ?? "",
            view.Settings?.Id ?? "",
            [.. nodes.Select(n => new LayoutNode(n.Name.Value, n.Kind, n.Voter, n.Address, n.ApiPort))],
            [
                .. from role in view.Roles.Values.Select(role => role.Value)
                where role is { Mode: RoleMode.Single, Deleting: false }
                from disk in role.Resources
                where disk.Type == DiskResourceType.TypeName
                select Describe(view, nodes, role, disk),
            ]
        )
        {
            VirtualMachines = VirtualMachinesOf(view, nodes).ToList() is [_, ..] guests ? guests : null,
            Predecessors = view.Settings?.Predecessors ?? [],
            Forks = view.Settings?.Forks,
            Vaults =
            [
                .. view
                    .Roles.Values.SelectMany(role => role.Value.Resources)
                    .Where(resource => resource.Type == JobRoles.ResourceType)
                    .SelectMany(job => JobKinds.OptionsOf("", job)?.Vaults() ?? [])
                    .Select(vault => new LayoutVault(VaultPlace.Split(vault.Location).Place, vault.PasswordFile))
                    .Distinct(),
            ],
            RecordFormat = view.Settings?.Format ?? 0,
        };
    }

    private static IEnumerable<NodeName> OwnersOf(RoleSpec role, List<NodeRecord> nodes) =>
        role.PossibleOwners.IsEmpty
            ? nodes.Where(node => node.Kind == NodeKind.Member).Select(node => node.Name)
            : role.PossibleOwners;

    private static IEnumerable<LayoutVm> VirtualMachinesOf(ClusterView view, List<NodeRecord> nodes)
    {
        var roles = view.Roles.Values.Select(role => role.Value).Where(role => !role.Deleting).ToList();
        var sources = new Lazy<List<(string Job, string Path)>>(() =>
            [
                .. from role in roles
                where role.Sync is null
                from resource in role.Resources
                where resource.Type == JobRoles.ResourceType
                from path in (JobKinds.OptionsOf(role.Name.Value, resource) as BackupJob)?.DataPaths() ?? []
                select (role.Name.Value, path),
            ]
        );
        return from role in roles
            from guest in role.Resources
            where guest.Type == VirtualMachineRoles.ResourceType
            let disks = guest.Phrases("disks").Select(Path.GetFullPath).ToList()
            let backups = sources.Value.Where(source => disks.Exists(disk => RoleDisks.IsWithin(disk, source.Path)))
            select new LayoutVm(
                role.Name.Value,
                guest.Name.Value,
                disks,
                guest.Text("uefi-variables") is { } variables ? Path.GetFullPath(variables) : null,
                [.. OwnersOf(role, nodes).Select(node => node.Value)],
                [.. backups.Select(source => source.Job).Distinct()]
            );
    }

    private static LayoutVolume Describe(ClusterView view, List<NodeRecord> nodes, RoleSpec role, ResourceSpec disk)
    {
        var owner = view.Placements.GetValueOrDefault(role.Name).Value?.Owner;
        var path = VolumeSettings.Find(role)?.Path ?? disk.Text("target") ?? "";
        var data = view.ExpectedData(role.Name, disk);
        return new(role.Name.Value, disk.Name.Value, disk.Text("device") ?? "", path.TrimEnd('/'))
        {
            IsClusterSharedVolume = role.Volume is not null,
            IsDiskOffline = Dependencies.Of(role, disk).Append(disk).Any(one => one.Desired == DesiredState.Offline),
            FileSystem = disk.Text("filesystem"),
            MountOptions = disk.Text("options"),
            Recoveries = role.Recoveries,
            IsUnused =
                role.SuccessionOf(disk.Name) is { Id: null } successor && successor.Device == disk.Text("device"),
            ExpectedUuid = data is { Ids: [var uuid] } ? uuid : null,
            ForeignUuid = data?.ForeignId,
            Owners = [.. OwnersOf(role, nodes).OrderBy(node => node != owner).Select(node => node.Value)],
            Dependents = [.. view.DependentsOf(role.Name).Select(dependent => dependent.Name.Value)],
            BackupJobs = [.. BackupJobsOf(view, role, path, disk.Text("device"))],
        };
    }

    private static IEnumerable<string> BackupJobsOf(ClusterView view, RoleSpec owner, string path, string? device) =>
        from role in view.Roles.Values.Select(role => role.Value)
        where role is { Deleting: false, Sync: null }
        where role.Affinity.All(other => !other.Required || other.Role == owner.Name) || owner.Volume is not null
        from resource in role.Resources
        where resource.Type == JobRoles.ResourceType
        let job = JobKinds.OptionsOf(role.Name.Value, resource)
        where job is BackupJob or ImageJob or DatabaseJob { Settings.Type: not "log" }
        where job!.DataPaths().Any(source => source == device || RoleDisks.IsWithin(source, path))
        select role.Name.Value;
}
