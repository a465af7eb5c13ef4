using Holdfast.Cluster.Roles;

namespace Holdfast.Cluster.Migration;

/// <summary>What the planner knows about the resource type <c>virtual-machine</c>.</summary>
public static class VirtualMachineRoles
{
    public const string ResourceType = "virtual-machine";
    public const string MigrationKey = "migration";
    public const string Restart = "restart";

    /// <summary>Returns the role's virtual machine, if it is set to online and moves by live migration.</summary>
    public static ResourceSpec? LiveGuestOf(RoleSpec role) =>
        role.Resources.FirstOrDefault(resource =>
            resource is { Type: ResourceType, Desired: DesiredState.Online } && MigratesLive(resource)
        );

    public static bool MigratesLive(ResourceSpec guest) =>
        guest.Properties.GetValueOrDefault(MigrationKey)?.Text != Restart;
}
