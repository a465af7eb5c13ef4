using System.Globalization;
using Holdfast.Agent.Resources.Disks;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Volumes;
using Holdfast.Configuration;

namespace Holdfast.Agent.Resources.Volumes;

/// <summary>The properties of a <c>shared-volume</c> resource, and what follows from them.</summary>
internal sealed record VolumeSettings(RoleSpec Role, ResourceSpec Resource)
{
    public const string PathKey = "path";
    public const string PortKey = "port";
    public const string OwnerTimeoutKey = "owner-timeout";
    public const int FirstPort = 7600;

    /// <summary>Where attached disks are mounted. Only root can enter it, and only the servers may use it.</summary>
    public const string DiskParent = "/run/holdfast-volumes";

    private static readonly TimeSpan DefaultOwnerTimeout = TimeSpan.FromMinutes(2);

    /// <summary>Gets the mount point on every member.</summary>
    public string Path => Resource.Text(PathKey) ?? "";

    public int Port => Resource.Port() ?? FirstPort;

    public TimeSpan OwnerTimeout => Resource.Duration(OwnerTimeoutKey, DefaultOwnerTimeout);

    /// <summary>Gets the disk; null for a mount instance, which has none.</summary>
    public ResourceSpec? Disk => Role.Resources.FirstOrDefault(other => other.Type == DiskResourceType.TypeName);

    /// <summary>Returns null unless the role has a <c>shared-volume</c> resource.</summary>
    public static VolumeSettings? Find(RoleSpec role) =>
        role.Resources.FirstOrDefault(one => one.Type == VolumeSpec.ResourceType) is { } found
            ? new(role, found)
            : null;

    public static string DiskTargetOf(RoleName volume) => $"{DiskParent}/{volume.Role}";

    /// <summary>Fills in the disk's target and the volume's dependency on the disk.</summary>
    public static RoleSpec Complete(RoleSpec role)
    {
        if (Find(role) is not { } volume)
            return role with { Volume = null };

        role = role with { Volume = new(volume.Resource.Name, role.Volume is { InMaintenance: true }) };
        if (volume.Disk is not { } disk)
            return role;
        var target = disk.Properties.GetValueOrDefault("target") ?? PropertyValue.Of(DiskTargetOf(role.Name));
        var dependencies = volume.Resource.DependsOn.IsEmpty ? [disk.Name] : volume.Resource.DependsOn;
        return role with
        {
            Resources = role
                .Resources.Replace(disk, disk with { Properties = disk.Properties.SetItem("target", target) })
                .Replace(volume.Resource, volume.Resource with { DependsOn = dependencies }),
        };
    }

    public RoleSpec WithPort(int port)
    {
        var value = PropertyValue.Of(port.ToString(CultureInfo.InvariantCulture));
        var changed = Resource with { Properties = Resource.Properties.SetItem(PortKey, value) };
        return Role with { Resources = Role.Resources.Replace(Resource, changed) };
    }
}
