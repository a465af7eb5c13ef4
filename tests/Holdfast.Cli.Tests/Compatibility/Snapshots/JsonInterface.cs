using System.Reflection;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Holdfast.Cli.CommandLine;

namespace Holdfast.Cli.Tests.Compatibility.Snapshots;

/// <summary>The names of JSON fields. The docs name single fields of the commands' output, but no types.</summary>
internal static class JsonInterface
{
    public static IEnumerable<InterfaceEntry> Describe(Manual? manual) =>
        [new("json", manual?.ShownAsJson(Fields()) ?? Fields())];

    private static IEnumerable<string> Fields() =>
        from assembly in WithReferences(typeof(HoldfastCommandLine).Assembly).Distinct()
        from type in assembly.GetTypes()
        where type.IsSubclassOf(typeof(JsonSerializerContext))
        let context = type.GetProperty("Default")!.GetValue(null)
        from info in type.GetProperties().Select(property => property.GetValue(context)).OfType<JsonTypeInfo>()
        from property in info.Properties
        where property.Get is not null
        select property.Name;

    private static IEnumerable<Assembly> WithReferences(Assembly assembly) =>
        assembly
            .GetReferencedAssemblies()
            .Where(name => name.Name!.StartsWith("Holdfast", StringComparison.Ordinal))
            .Select(Assembly.Load)
            .SelectMany(WithReferences)
            .Append(assembly);
}
