using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;

namespace Holdfast.Cluster.Replication;

/// <summary>The instances <c>role@node</c> that run the servers of a replicated role.</summary>
internal static class MemberInstances
{
    /// <summary>An instance has only the database resource. Load, affinity and fencing concern the primary.</summary>
    public static RoleSpec On(ClusterView view, RoleSpec role, NodeName node)
    {
        var isWanted = role is { Desired: DesiredState.Online, Deleting: false } && !view.IsLeaving(role, node);
        var isNeeded = !isWanted && WhyNeeded(view, role, node) is not null;
        return role with
        {
            Name = role.Name.On(node),
            PossibleOwners = [node],
            PreferredOwners = [],
            Affinity = [],
            AntiAffinity = [],
            StandbyOf = null,
            Failback = Failback.Never,
            Weight = 0,
            NeedsConfirmedEnd = false,
            FencedByPower = false,
            Desired = isWanted || isNeeded ? DesiredState.Online : DesiredState.Offline,
            Deleting = role.Deleting && !isNeeded,
            Resources = [.. role.Resources.Where(one => one.Name == role.Replication!.Resource).Select(ForMember)],
        };
    }

    /// <summary>Why a running member must not stop yet, as a clause; null when it may.</summary>
    public static string? WhyNeeded(ClusterView view, RoleSpec role, NodeName node)
    {
        if (!view.IsRunning(role.Name.On(node)))
            return null;

        var owner = view.LiveOwnerOf(role.Name);
        if (owner == node)
            return "it is the primary";
        if (role is not { Desired: DesiredState.Online, Deleting: false })
            return owner is null ? null : "the primary stops first";
        if (view.ReplicationOf(role.Name) is not { } record)
            return null;
        if (record.Primary.Node == node)
            return "no other member has been promoted yet";
        if (record.Synchronous.Any(copy => copy.Node == node))
        {
            return role.Replication!.BlocksWithoutStandby
                ? "writes would block, because no other member has replaced it as synchronous standby"
                : "it is still recorded as a synchronous standby";
        }

        return
            record.Synchronous.IsEmpty
            && role.Replication!.BlocksWithoutStandby
            && role.Replication.MayBeSynchronous(node)
            ? "writes would block without it"
            : null;
    }

    // Probes and requests to stop or restart the resource are meant for the primary.
    private static ResourceSpec ForMember(ResourceSpec resource) =>
        resource with
        {
            DependsOn = [],
            Probes = [],
            Idle = null,
            NonCritical = false,
            Desired = DesiredState.Online,
            RestartRequests = 0,
        };
}
