using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Roles;

namespace Holdfast.Management.Alerts;

/// <summary>Finds the roles that are not meant to fail over. Pure.</summary>
internal static class BoundRoles
{
    /// <summary>The roles with one possible owner, and the jobs that must run beside one of them.</summary>
    public static HashSet<string> Of(IReadOnlyList<RoleSpec> roles)
    {
        var bound = roles.Where(role => role.PossibleOwners is [_]).Select(role => role.Name).ToHashSet();
        return
        [
            .. from role in roles
            where
                bound.Contains(role.Name)
                || (role.IsJobOnly() && role.Affinity.Any(other => other.Required && bound.Contains(other.Role)))
            select role.Name.Value,
        ];
    }
}
