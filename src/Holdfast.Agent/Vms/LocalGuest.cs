using Holdfast.Agent.Resources.VirtualMachines.Backups;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Roles;

namespace Holdfast.Agent.Vms;

/// <summary>The guest of a role that this node owns.</summary>
internal sealed record LocalGuest(
    RoleName Role,
    NodeName Node,
    ResourceSpec Resource,
    GuestFiles Files,
    bool IsMigrating
)
{
    public static HoldfastException NotRunning(RoleName role) =>
        new(
            ErrorKind.Conflict,
            "vm.not-running",
            $"The guest of {role} is not running, or is changing its node.",
            $"'holdfast role show {role}' shows its state."
        );

    public HoldfastException NotRunning() => NotRunning(Role);
}
