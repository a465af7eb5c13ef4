using Holdfast.Agent.Resources.Disks;
using Holdfast.Agent.Resources.OpenCluster;
using Holdfast.Cluster.Devices;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Contracts.Disks;

namespace Holdfast.Agent.Declarations;

/// <summary>Refuses a second resource on one device, where that can be known before it starts (ADR 102).</summary>
internal static class DeviceRelations
{
    private const string Advice = "two owners would destroy its file system. Choose another device.";

    /// <summary>Compares the devices as they are declared.</summary>
    public static IEnumerable<SpecProblem> Validate(RoleSpec role, IEnumerable<RoleSpec> all) =>
        from disk in role.Resources
        let device = RoleDisks.DeviceOf(disk)
        where device is not null
        let user = (
            from other in all
            where !other.Deleting
            from rival in other.Resources
            where other.Name != role.Name || rival.Name != disk.Name

            // Two OCF agents may share an NFS export or a cluster file system.
            where disk.Type != OcfResourceType.TypeName || rival.Type != OcfResourceType.TypeName
            where RoleDisks.DeviceOf(rival) is { } named && IsSame(device, named, ShareNodes(role, other))
            select $"{other.Name}/{rival.Name}"
        ).FirstOrDefault()
        where user is not null
        select new SpecProblem(
            ResourceProperties.PathOf(role, disk, RoleDisks.DeviceKeyOf(disk)),
            $"{device} is also the device of {user}; {Advice}"
        );

    /// <summary>Compares what this node finds at the devices of some roles with each other and with running roles.</summary>
    /// <param name="roles">The changed roles that this node may own.</param>
    /// <param name="changed">All changed roles. Their present claims are ignored.</param>
    /// <param name="view">The cluster.</param>
    /// <param name="cancellationToken">Ends the search for devices.</param>
    public static async Task<List<SpecProblem>> CheckOnNodeAsync(
        IEnumerable<RoleSpec> roles,
        IEnumerable<RoleSpec> changed,
        ClusterView view,
        CancellationToken cancellationToken
    )
    {
        var replaced = changed.Select(role => role.Name).ToHashSet();
        var claims = view.ActiveClaims()
            .Where(claim => !replaced.Contains(claim.Role.Role) && view.DeclarationOf(claim) is not null)
            .ToDictionary(claim => claim, view.DeclarationOf);
        var elsewhere = changed.ExceptBy(roles.Select(role => role.Name), role => role.Name).SelectMany(ClaimsByUuid);
        List<SpecProblem> problems = [];
        foreach (var role in roles)
        {
            foreach (var disk in role.Resources.Where(resource => resource.Type == DiskResourceType.TypeName))
            {
                var device = disk.RequiredText("device");
                if (await DeviceIdReader.FindAsync(device, cancellationToken) is not { } id)
                    continue;
                var claim = new DeviceClaim(role.Name, disk.Name, device, id);
                claims[claim] = disk;

                // With a WWID, the UUID on another node may belong to a clone.
                var others = id.Wwid is null ? claims.Keys.Concat(elsewhere) : claims.Keys;
                if (DeviceClaimRules.FindConflict(claim, others, claims.GetValueOrDefault) is { } conflict)
                    problems.Add(
                        new(ResourceProperties.PathOf(role, disk, "device"), $"{conflict}; choose another device.")
                    );
            }
        }

        return problems;
    }

    private static IEnumerable<DeviceClaim> ClaimsByUuid(RoleSpec role)
    {
        foreach (var disk in role.Resources.Where(resource => resource.Type == DiskResourceType.TypeName))
        {
            var device = disk.RequiredText("device");
            if (DiskSource.Parse(device).Uuid is { } uuid)
                yield return new(role.Name, disk.Name, device, new(null, "", uuid));
        }
    }

    private static bool ShareNodes(RoleSpec one, RoleSpec other) =>
        one.PossibleOwners.IsEmpty
        || other.PossibleOwners.IsEmpty
        || one.PossibleOwners.Intersect(other.PossibleOwners).Any();

    // A path such as /dev/sdb may name another disk on each node.
    private static bool IsSame(string one, string other, bool onSameNode) =>
        DiskSource.Parse(one).GlobalName is { } name
            ? name == DiskSource.Parse(other).GlobalName
            : onSameNode && one == other;
}
