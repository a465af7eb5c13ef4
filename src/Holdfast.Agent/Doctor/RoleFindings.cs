using Holdfast.Agent.Api;
using Holdfast.Agent.Hosting;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Agent.Doctor;

/// <summary>Roles that are wanted and do not come back by themselves. They are the cluster's, so whoever asks for the examination tells of them, once.</summary>
internal static class RoleFindings
{
    private const int Most = 20;

    public static IReadOnlyList<Finding> Of(NodeRuntime runtime)
    {
        if (runtime.Feed.Current is null) return []; // The store's own check says why.
        var (view, seen) = runtime.Operations.Situation();
        var lost = StatusReport.Roles(runtime, view, seen).Where(role => role.Desired == DesiredState.Online && (role.State == "failed" || role.Blocked)).ToList();
        var findings = lost.Take(Most).Select(role => Problem($"{role.Name} is {role.State}: {role.Reason.TrimEnd('.')}.", $"See 'holdfast role explain {role.Name}'."));
        return [.. findings, .. lost.Count > Most ? [Problem($"{lost.Count - Most} more roles are affected.", "See 'holdfast role list'.")] : (Finding[])[]];

        Finding Problem(string what, string todo) => new(runtime.Node.Value, "roles", FindingLevel.Problem, what, todo);
    }
}
