using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;

namespace Holdfast.Cluster.Nodes;

/// <summary>Compares what the possible owners of a role have installed for its services. Pure.</summary>
public static class ServiceDifferences
{
    public const string Hint =
        "Make the nodes alike. A 'files' resource installs a file on whichever node runs the role. "
        + $"If the difference is intended, list it under '{ServiceSetup.AcceptKey}' in the service resource.";

    private const int MostNamed = 10;

    /// <summary>Returns the differences that a move between two nodes would meet, by their last reports.</summary>
    public static IEnumerable<ServiceProblem> Between(ClusterView view, RoleName role, NodeName? from, NodeName? to) =>
        view.Roles.GetValueOrDefault(role).Value is { } spec
            ? Of(
                spec,
                view.Services.Where(report => report.Key == from || report.Key == to)
                    .Select(report => (report.Key, report.Value.Value))
            )
            : [];

    /// <summary>Returns one problem for each service that differs. A node without a report is left out.</summary>
    public static IEnumerable<ServiceProblem> Of(
        RoleSpec role,
        IEnumerable<(NodeName Node, NodeServices Report)> reports
    ) =>
        from resource in role.Resources
        where resource.Type == "service"
        let setups = (
            from report in reports
            from setup in report.Report.Setups
            where setup.Role == role.Name.Value && setup.Resource == resource.Name.Value
            select (report.Node.Value, setup)
        ).ToList()
        let message = Describe(setups, ServiceSetup.Ignored(role, resource))
        where message is not null
        select new ServiceProblem(role.Name.Value, message, Hint) { Kind = ServiceProblem.Difference };

    /// <summary>Returns a sentence that names the differences, or null if there are none.</summary>
    public static string? Describe(
        IReadOnlyList<(string Node, ServiceSetup Setup)> nodes,
        Func<string, bool>? isIgnored = null
    )
    {
        var differences = (
            from part in nodes.SelectMany(node => node.Setup.Parts.Keys).Distinct()
            where nodes.DistinctBy(node => node.Setup.Parts.GetValueOrDefault(part)).Skip(1).Any()
            where isIgnored?.Invoke(part) != true
            select part
        )
            .OrderBy(IsFile)
            .ThenBy(part => part, StringComparer.Ordinal)
            .ToList();
        if (differences.Count == 0)
            return null;
        var named = differences.Take(MostNamed).Select(part => $"{part} ({Versions(part, nodes)})");
        var more = differences.Count > MostNamed ? $" and {differences.Count - MostNamed} more" : "";
        return $"{nodes[0].Setup.Unit} differs between nodes: {string.Join(", ", named)}{more}.";
    }

    private static bool IsFile(string part) => part.StartsWith('/');

    private static string Versions(string part, IReadOnlyList<(string Node, ServiceSetup Setup)> nodes)
    {
        var groups = nodes
            .OrderBy(node => node.Node, StringComparer.Ordinal)
            .GroupBy(node => node.Setup.Parts.GetValueOrDefault(part), node => node.Node)
            .OrderBy(group => group.Key is null)
            .Select(group => (Value: group.Key, Nodes: string.Join(", ", group)))
            .ToList();
        return IsFile(part) && groups is [var only, { Value: null }]
            ? $"only on {only.Nodes}"
            : string.Join("; ", groups.Select((group, index) => $"{Name(group.Value, index)} on {group.Nodes}"));

        string Name(string? value, int index) =>
            value is null ? "missing"
            : !IsFile(part) ? value
            : index == 0 ? "one version"
            : "another";
    }
}
