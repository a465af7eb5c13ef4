using System.Collections;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Holdfast.Cli.CommandLine;

namespace Holdfast.Cli.Tests.Compatibility.Snapshots;

/// <summary>Everything serialized as JSON: CLI output, API messages and stored records.</summary>
internal static class JsonInterface
{
    public static IEnumerable<InterfaceEntry> Describe() =>
        from assembly in WithReferences(typeof(HoldfastCommandLine).Assembly).Distinct()
        from type in assembly.GetTypes()
        where type.IsSubclassOf(typeof(JsonSerializerContext))
        let context = type.GetProperty("Default")!.GetValue(null)
        from info in type.GetProperties().Select(property => property.GetValue(context)).OfType<JsonTypeInfo>()
        where IsOurs(info.Type.Namespace)
        select new InterfaceEntry($"json {info.Type.Name}", info.Type.IsEnum ? ValuesOf(info) : FieldsOf(info));

    private static IEnumerable<Assembly> WithReferences(Assembly assembly) =>
        assembly
            .GetReferencedAssemblies()
            .Where(name => IsOurs(name.Name))
            .Select(Assembly.Load)
            .SelectMany(WithReferences)
            .Append(assembly);

    private static IEnumerable<string> ValuesOf(JsonTypeInfo info) =>
        Enum.GetValues(info.Type)
            .Cast<object>()
            .Select(value => JsonSerializer.SerializeToElement(value, info).ToString());

    private static IEnumerable<string> FieldsOf(JsonTypeInfo info) =>
        [
            .. from property in info.Properties
            where property.Get is not null
            select $"{property.Name}={ShapeOf(property.PropertyType)}",
            .. from derived in info.PolymorphismOptions?.DerivedTypes ?? []
            select $"{info.PolymorphismOptions!.TypeDiscriminatorPropertyName}={derived.TypeDiscriminator}",
        ];

    /// <summary>Describes a type as JSON shows it, so the kind of collection or number can change.</summary>
    private static string ShapeOf(Type type)
    {
        if (Nullable.GetUnderlyingType(type) is { } value)
            return ShapeOf(value);
        if (type == typeof(string) || type == typeof(byte[]))
            return "string";
        if (type == typeof(bool))
            return "boolean";
        if (type.IsPrimitive || type == typeof(decimal))
            return "number";
        if (type.IsArray)
            return $"[{ShapeOf(type.GetElementType()!)}]";
        return (type.IsAssignableTo(typeof(IEnumerable)), type.GenericTypeArguments) switch
        {
            (true, [var item]) => $"[{ShapeOf(item)}]",
            (true, [_, var item]) => $"{{{ShapeOf(item)}}}",
            _ => type.Name,
        };
    }

    private static bool IsOurs(string? name) => name?.StartsWith("Holdfast", StringComparison.Ordinal) == true;
}
