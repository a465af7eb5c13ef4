using Holdfast.Agent.Resources.Disks;
using Holdfast.Cluster.Devices;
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
            .. IscsiDisk.ValidateChange(before, after).Concat(FindRetired(after)).DistinctBy(problem => problem.Path),
        ];

    /// <param name="dryRun">A failback tries its new device while the role still runs.</param>
    public static RoleSpec WithSuccessions(
        RoleSpec? before,
        RoleSpec after,
        ClusterView view,
        int format,
        bool dryRun
    ) =>
        before is null || format < DiskSuccession.SinceFormat
            ? after
            : SuccessionRules.Declare(
                before,
                after,
                isStopped: before.Desired == DesiredState.Offline || (dryRun && IsLeavingStandIn(before)),
                disk => view.DeviceClaims.GetValueOrDefault($"{after.Name}/{disk}").Value
            );

    private static bool IsLeavingStandIn(RoleSpec role) => role.Successions.Any(one => one.IsStandIn);

    private static IEnumerable<SpecProblem> FindRetired(RoleSpec role) =>
        from disk in role.Resources
        where RoleDisks.DeviceOf(disk) is { } device && SuccessionRules.IsRetired(role, device)
        let succession = role.SuccessionOf(disk.Name) ?? role.Successions[0]
        select new SpecProblem(
            ResourceProperties.PathOf(role, disk, RoleDisks.DeviceKeyOf(disk)),
            $"names a disk with outdated data, which {succession.Device} has replaced. Name that device. To give up "
                + $"the newer data instead, stop the role and run 'holdfast resource accept-data {role.Name} "
                + $"{succession.Resource}'."
        );
}
