using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;

namespace Holdfast.Cluster.Nodes;

/// <summary>A problem with a role's systemd unit that does not stop the role.</summary>
public sealed record ServiceProblem(string Role, string Message, string Hint)
{
    /// <summary>What the possible owners of a role have reported, each problem once.</summary>
    public static IEnumerable<ServiceProblem> Of(ClusterView view, RoleSpec role) =>
        view
            .Services.Where(report =>
                view.MayOwn(role, report.Key)
                && view.Nodes.GetValueOrDefault(report.Key).Value is { Intent: not NodeIntent.Evicted }
            )
            .SelectMany(report => report.Value.Value.Problems)
            .Where(problem => problem.Role == role.Name.Value)
            .Distinct();
}
