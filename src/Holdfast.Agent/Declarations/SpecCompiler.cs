using Holdfast.Agent.Resources.Disks;
using Holdfast.Agent.Resources.OpenCluster;
using Holdfast.Agent.Resources.Postgres;
using Holdfast.Agent.Resources.Shares;
using Holdfast.Agent.Resources.Vaults;
using Holdfast.Agent.Resources.Volumes;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;

namespace Holdfast.Agent.Declarations;

/// <summary>Puts a role into the form in which it is stored: lists as lists, and what follows from the rest computed.</summary>
public static class SpecCompiler
{
    /// <summary>Completes a role; idempotent.</summary>
    public static RoleSpec Complete(RoleSpec role) => VolumeSettings.Complete(WithFencing(role) with
    {
        Replication = PostgresSettings.Find(role)?.Replication,
        Resources = [.. role.Resources.Select(resource => FleetServerType.Complete(role, VaultServerType.Complete(role, FileShareType.Complete(role, Normalize(resource)))))],
    });

    /// <summary>Derives from its resources how a lost owner of a role is fenced.</summary>
    internal static RoleSpec WithFencing(RoleSpec role) => role with
    {
        // Leases rule 15: nothing but the lease keeps a lost owner's kernel from writing to such a disk.
        NeedsConfirmedEnd = role.Resources.Any(NeedsConfirmedEnd),
        FencedByPower = role.Resources.Any(resource => NeedsConfirmedEnd(resource) && DiskResourceType.FencedByPower(resource)),
    };

    /// <summary>Whether nothing but the lease keeps a lost owner from writing to what the resource mounts, as far as the declaration tells.</summary>
    internal static bool NeedsConfirmedEnd(ResourceSpec resource) =>
        (resource.Type == DiskResourceType.TypeName && DiskResourceType.NeedsConfirmedEnd(resource)) || OcfFencing.IsRequired(resource);

    private static ResourceSpec Normalize(ResourceSpec resource)
    {
        if (!ResourceTypes.TryFind(resource.Type, out var type)) return resource;

        var properties = resource.Properties;
        foreach (var rule in type.Properties)
        {
            // A command line given as one text; a list has one form only, so that equal declarations are equal.
            if (rule.Shape == PropertyShape.List && properties.TryGetValue(rule.Name, out var value) && value.Text is not null)
                properties = properties.SetItem(rule.Name, PropertyValue.Of(resource.List(rule.Name)));
            else if (properties.TryGetValue(rule.Name, out value))
                properties = properties.SetItem(rule.Name, StoredSpelling.Of(rule.Name, value));
        }

        return resource with { Properties = properties };
    }
}
