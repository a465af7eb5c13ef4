using System.Text.Json.Serialization;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;

namespace Holdfast.Cluster.Nodes;

/// <summary>A problem with a role's service, program or mount point that does not stop the role.</summary>
public sealed record ServiceProblem(string Role, string Message, string Hint)
{
    public const string Difference = "difference";
    public const string Unreachable = "unreachable";
    public const string MountPoint = "mount-point";

    /// <summary>
    /// Gets <c>difference</c>, <c>unreachable</c> or <c>mount-point</c>; null if the cluster lacks control of it.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Kind { get; init; }

    /// <summary>What follows from a role's declaration and its nodes' reports, each problem once.</summary>
    public static IEnumerable<ServiceProblem> Of(ClusterView view, RoleSpec role) =>
        Of(
            role,
            from report in view.Services
            where
                (role.Volume is not null || view.MayOwn(role, report.Key))
                && view.Nodes.GetValueOrDefault(report.Key).Value is { Intent: not NodeIntent.Evicted }
            select (report.Key, report.Value.Value)
        );

    public static IEnumerable<ServiceProblem> Of(
        RoleSpec role,
        IEnumerable<(NodeName Node, NodeServices Report)> reports
    ) =>
        Launchers
            .ProblemsOf(role)
            .Concat(reports.SelectMany(one => one.Report.Problems).Where(problem => problem.Role == role.Name.Value))
            .Concat(ServiceDifferences.Of(role, reports))
            .Distinct();
}
