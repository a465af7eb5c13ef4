using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Configuration.Secrets;

namespace Holdfast.Agent.Declarations;

/// <summary>Refuses a role that would start with the wrong credentials: a masked value or a missing secret.</summary>
internal static class SecretChecks
{
    public static IEnumerable<SpecProblem> Validate(RoleSpec role, ClusterView view) =>
        (
            from value in SpecDiff.Between(null, role)
            where value.After!.Contains(SecretText.Masked, StringComparison.Ordinal)
            select new SpecProblem(value.Path, SecretText.MaskedValueProblem)
        ).Concat(
            from resource in role.Resources
            from reference in EnvironmentValues.ReferencesOf(resource)
            where !view.EnvironmentSecrets.ContainsKey(reference.Secret)
            select new SpecProblem(
                ResourceProperties.PathOf(role, resource, $"{EnvironmentValues.Key}.{reference.Variable}"),
                $"there is no secret '{reference.Secret}'; create it with 'holdfast secret set {reference.Secret}'."
            )
        );
}
