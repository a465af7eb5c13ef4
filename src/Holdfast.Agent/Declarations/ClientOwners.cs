using Holdfast.Agent.Jobs;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;

namespace Holdfast.Agent.Declarations;

/// <summary>Keeps client machines out of what must go on without them: one may own jobs, and only those that are its alone.</summary>
internal static class ClientOwners
{
    /// <summary>Returns the mistakes of some roles.</summary>
    public static IEnumerable<SpecProblem> Validate(IEnumerable<RoleSpec> declared, ClusterView view)
    {
        foreach (var role in declared)
        {
            foreach (var (key, owners) in new[] { ("possible-owners", role.PossibleOwners), ("preferred-owners", role.PreferredOwners) })
            {
                foreach (var client in owners.Where(view.IsClient))
                {
                    if (WhyNot(role, client) is { } why) yield return new($"roles.{role.Name}.{key}", $"names {client}, a client machine, {why}");
                }
            }
        }
    }

    private static string? WhyNot(RoleSpec role, NodeName client) =>
        role.Mode == RoleMode.Everywhere || !role.Resources.Any(resource => resource.Type == JobResourceType.TypeName) || role.Resources.Length > 1
            ? "which can run only jobs. List cluster members instead."
        : role.PossibleOwners is not [_] ? $"which cannot share a job with other nodes. Use placement: {{ required: [{client}] }}, and a separate job for other nodes."
        : null;
}
