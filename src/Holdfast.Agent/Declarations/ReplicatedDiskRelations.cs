using Holdfast.Agent.Resources.Disks;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.ReplicatedDisks;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;

namespace Holdfast.Agent.Declarations;

/// <summary>Checks a role against the cluster's replicated disks.</summary>
internal static class ReplicatedDiskRelations
{
    /// <summary>Refuses a disk that no possible owner could promote.</summary>
    public static IEnumerable<SpecProblem> Validate(RoleSpec role, ClusterView view) =>
        ProblemsOf(role, resource => FindLack(role, resource, view));

    /// <summary>Refuses a device that would change one copy without DRBD's knowledge.</summary>
    public static IEnumerable<SpecProblem> ValidateDevices(RoleSpec role, ClusterView view) =>
        ProblemsOf(role, resource => FindBypass(role, RoleDisks.DeviceOf(resource), view));

    private static IEnumerable<SpecProblem> ProblemsOf(RoleSpec role, Func<ResourceSpec, string?> find) =>
        from resource in role.Resources
        let problem = find(resource)
        where problem is not null
        select new SpecProblem(ResourceProperties.PathOf(role, resource, RoleDisks.DeviceKeyOf(resource)), problem);

    private static string? FindLack(RoleSpec role, ResourceSpec resource, ClusterView view)
    {
        if (DiskRecords.NameIn(resource) is not { } name)
            return null;
        var disks = role
            .Resources.Select(DiskRecords.NameIn)
            .OfType<string>()
            .Select(view.FindDisk)
            .OfType<DiskRecord>();
        return view.FindDisk(name) is not { } disk
                ? $"there is no replicated disk {name}; create it with 'holdfast disk create'."
            : disk.Copies.Any(copy =>
                view.MayOwn(role, copy.Node) && disks.All(other => other.On(copy.Node) is not null)
            )
                ? null
            : "no possible owner has a copy of each replicated disk of this role; see 'holdfast disk status'.";
    }

    private static string? FindBypass(RoleSpec role, string? device, ClusterView view)
    {
        var bypassed = view.AllDisks()
            .FirstOrDefault(disk =>
                device == $"/dev/drbd{disk.Port}"
                || device == $"UUID={disk.AdoptedUuid}"
                || disk.Copies.Any(copy => copy.Device == device && view.MayOwn(role, copy.Node))
            );
        return bypassed is null
            ? null
            : $"{device} belongs to a replicated disk; use {DiskRecords.DevicePrefix}{bypassed.Name}.";
    }
}
