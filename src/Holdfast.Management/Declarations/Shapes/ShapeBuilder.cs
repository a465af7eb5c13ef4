using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Holdfast.Contracts;

namespace Holdfast.Management.Declarations.Shapes;

/// <summary>
/// Derives the keys of a kind from its type in the API, so that a new property becomes a key by itself.
/// </summary>
/// <param name="adjust">Gets the JSON path and the derived field. Returns the field to use, or null for none.</param>
internal sealed class ShapeBuilder(Func<string, ShapeField, ShapeField?> adjust)
{
    public MapShape Build(JsonTypeInfo type) => MapOf(type, "");

    private MapShape MapOf(JsonTypeInfo type, string prefix) =>
        new([
            .. from property in type.Properties
            where property.Get is not null // One with [JsonIgnore] is listed, but has no getter.
            let field = adjust(prefix + property.Name, FieldOf(property, prefix))
            where field is not null
            select field,
        ]);

    private ShapeField FieldOf(JsonPropertyInfo property, string prefix)
    {
        var isDuration = property
            .AttributeProvider!.GetCustomAttributes(typeof(JsonConverterAttribute), inherit: false)
            .Any(attribute => ((JsonConverterAttribute)attribute).ConverterType == typeof(SecondsConverter));
        var name = isDuration ? property.Name[..^"Seconds".Length] : property.Name;
        return new(
            JsonNamingPolicy.KebabCaseLower.ConvertName(name),
            property.Name,
            isDuration
                ? ScalarShape.Duration
                : ShapeOf(property.PropertyType, property.Options, $"{prefix}{property.Name}."),
            property.IsRequired
                || property.AssociatedParameter is { HasDefaultValue: false, IsMemberInitializer: false }
        );
    }

    private ValueShape ShapeOf(Type declared, JsonSerializerOptions options, string prefix)
    {
        var type = Nullable.GetUnderlyingType(declared) ?? declared;
        var info = options.GetTypeInfo(type);
        if (type.IsEnum)
            return ScalarShape.Choice([
                .. Enum.GetValues(type)
                    .Cast<object>()
                    .Select(one => (string)JsonSerializer.SerializeToNode(one, info)!),
            ]);
        return (info.Kind, Type.GetTypeCode(type)) switch
        {
            (JsonTypeInfoKind.Object, _) => MapOf(info, prefix),
            (JsonTypeInfoKind.Enumerable, _) => new ListShape(ShapeOf(info.ElementType!, options, prefix)),
            (_, TypeCode.String) => ScalarShape.Text,
            (_, TypeCode.Int32) => ScalarShape.WholeNumber,
            (_, TypeCode.Double) => ScalarShape.Number,
            (_, TypeCode.Boolean) => ScalarShape.Boolean,
            _ => throw new NotSupportedException($"{prefix[..^1]} has type {type}, which has no form in YAML."),
        };
    }
}
