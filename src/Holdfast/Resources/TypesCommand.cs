using System.CommandLine;
using Holdfast.Agent.Declarations;
using Holdfast.Agent.Resources;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Output;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Cli.Resources;

/// <summary><c>holdfast resource types</c>: what a declaration may say. Needs no agent.</summary>
internal static class TypesCommand
{
    public static Verb Create()
    {
        var type = new Argument<string?>("TYPE") { Description = "Show the properties of this type.", Arity = ArgumentArity.ZeroOrOne };
        return new Verb("types", "List resource types, or the properties of one type.", "holdfast resource types", "holdfast resource types service") { type }
            .Does((run, _) =>
            {
                IReadOnlyList<IResourceType> shown = run.Get(type) is { } name ? [ResourceTypes.Require(name)] : ResourceTypes.All;
                run.Report.Result<IReadOnlyList<ResourceTypeInfo>>(
                    [.. shown.Select(type => ResourceTypeInfo.Of(type.Name, type.Properties))],
                    all => (run.Get(type) is null ? TableOf(all) : PropertiesOf(all[0])).Write(run.Report.Out, run.Report.Palette, run.Report.Width));
                return Task.CompletedTask;
            });
    }

    private static TextTable TableOf(IReadOnlyList<ResourceTypeInfo> types)
    {
        var table = new TextTable("TYPE", "REQUIRED", "OPTIONAL");
        foreach (var type in types) table.Row(type.Name, Names(type, required: true), Names(type, required: false));
        return table;
    }

    private static TextTable PropertiesOf(ResourceTypeInfo type)
    {
        var table = new TextTable("PROPERTY", "VALUE", "ON CHANGE", "HELP");
        foreach (var property in type.Properties) table.Row(property.Name, property.Required ? $"{property.Shape}, required" : property.Shape, property.InPlace ? "in place" : "restarts", property.Help);
        return table;
    }

    private static string Names(ResourceTypeInfo type, bool required) => string.Join(", ", type.Properties.Where(property => property.Required == required).Select(property => property.Name));
}
