using Holdfast.Cluster.Roles;

namespace Holdfast.Agent.Resources;

/// <summary>What a declared resource depends on, also by others.</summary>
public static class Dependencies
{
    /// <summary>Each of them once, depth first. The role need not be valid: unknown names are left out, and a circle ends.</summary>
    public static IReadOnlyList<ResourceSpec> Of(RoleSpec role, ResourceSpec resource)
    {
        var found = new List<ResourceSpec>();
        Visit(resource);
        return found;

        void Visit(ResourceSpec from)
        {
            foreach (
                var dependency in role.Resources.Where(other =>
                    from.DependsOn.Contains(other.Name) && !found.Contains(other)
                )
            )
            {
                found.Add(dependency);
                Visit(dependency);
            }
        }
    }
}
