using Holdfast.Agent.Declarations;
using Holdfast.Cluster.Jobs;
using Holdfast.Configuration;
using Holdfast.Contracts.Jobs;

namespace Holdfast.Cli.Tests.Reference;

/// <summary>The pages on resource types and job kinds, from the rules that validate their keys.</summary>
internal static class PropertyReference
{
    private static readonly string[] Header = ["Key", "Value", "Description"];

    public static string GenerateResourceTypes()
    {
        var page = new MarkdownPage("Resource types").Add(
            """
            Every resource also accepts the [common keys](configuration.md#resource). The last column shows whether
            changing the key restarts the resource. The `job` type is described under [job kinds](job-kinds.md).
            """
        );
        foreach (var type in ResourceTypes.All.Where(type => type.Name != JobRoles.ResourceType))
        {
            page.Add($"## {type.Name}")
                .Table(
                    [.. Header, "Restarts"],
                    type.Properties.Select(string[] (rule) => [.. Row(rule), rule.InPlace ? "no" : "yes"])
                );
        }

        return page.ToString();
    }

    public static string GenerateJobKinds()
    {
        var common = ResourceTypes
            .Require(JobRoles.ResourceType)
            .Properties.Except(JobKinds.All.SelectMany(kind => kind.Properties));
        var page = new MarkdownPage("Job kinds")
            .Add(
                """
                A job is a [`kind: Job` document](configuration.md#job), and `run` selects its kind. A key that does not
                apply to that kind is refused. Changes take effect with the next run.
                """
            )
            .Add("## All kinds")
            .Table(Header, common.Select(Row));
        foreach (var kind in JobKinds.All)
        {
            page.Add($"## {kind.Name}");
            if (kind.SinceFormat > 1)
                page.Add($"Needs [record format](../guides/maintenance.md#upgrade) {kind.SinceFormat}.");
            page.Table(Header, kind.Properties.Select(Row));
        }

        return page.ToString();
    }

    private static string[] Row(PropertyRule rule) =>
        [
            $"`{rule.Name}`",
            rule.Shape switch
            {
                PropertyShape.Text => "scalar",
                PropertyShape.Map => "map",
                _ => "list",
            },
            (rule.Required ? "Required. " : "") + MarkdownPage.Escape(rule.Help),
        ];
}
