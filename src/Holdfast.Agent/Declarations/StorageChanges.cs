using Holdfast.Agent.Resources.Disks;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;

namespace Holdfast.Agent.Declarations;

/// <summary>The changes to a role's storage that <c>apply</c> and <c>cluster restore</c> both refuse. Pure.</summary>
internal static class StorageChanges
{
    /// <param name="all">All roles after the change.</param>
    public static IEnumerable<SpecProblem> Validate(
        RoleSpec? before,
        RoleSpec after,
        ClusterView view,
        IEnumerable<RoleSpec> all
    ) =>
        [
            .. ReplicatedDiskRelations.ValidateDevices(after, view),
            .. VolumeRelations.ValidateChange(before, after, view, all),
            .. IscsiDisk.ValidateChange(before, after),
        ];
}
