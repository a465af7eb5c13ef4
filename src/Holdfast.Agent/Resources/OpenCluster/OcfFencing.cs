using Holdfast.Cluster.Roles;
using Holdfast.Configuration;

namespace Holdfast.Agent.Resources.OpenCluster;

/// <summary>Decides whether a lost owner must be fenced before an OCF resource fails over (leases rule 15).</summary>
internal static class OcfFencing
{
    /// <summary>Agents, of any provider, whose writes to shared storage outlive their processes.</summary>
    private static readonly HashSet<string> StorageAgents = new(StringComparer.OrdinalIgnoreCase)
    {
        "AoEtarget",
        "crypt",
        "drbd",
        "EvmsSCC",
        "Filesystem",
        "ICP",
        "iSCSILogicalUnit",
        "LVM",
        "LVM-activate",
        "ManageRAID",
        "mdraid",
        "nvmet-namespace",
        "Raid1",
        "rbd",
        "ServeRAID",
        "vdo-vol",
        "VirtualDomain",
        "Xen",
        "ZFS",
    };

    public static bool IsRequired(ResourceSpec resource) =>
        resource.Type == OcfResourceType.TypeName
        && (resource.Text("fence") is { } fence ? fence != "lease" : UsesSharedStorage(resource));

    private static bool UsesSharedStorage(ResourceSpec resource) =>
        OcfAgent.TryParse(resource.Text("agent") ?? "") is { } agent
        && (StorageAgents.Contains(agent.Name) || OcfEffects.Of(resource, agent) == OcfEffects.Mount)
        && resource.Map("parameters").GetValueOrDefault("fstype")
            is not ("nfs" or "nfs4" or "cifs" or "smbfs" or "tmpfs" or "none");
}
