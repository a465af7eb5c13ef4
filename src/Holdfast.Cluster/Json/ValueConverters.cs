using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Roles;

namespace Holdfast.Cluster.Json;

/// <summary>A name as a JSON text.</summary>
public sealed class NodeNameConverter : JsonConverter<NodeName>
{
    /// <inheritdoc/>
    public override NodeName Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        new(reader.GetString()!);

    /// <inheritdoc/>
    public override void Write(Utf8JsonWriter writer, NodeName value, JsonSerializerOptions options) =>
        writer.WriteStringValue(value.Value);
}

/// <summary>A name as a JSON text.</summary>
public sealed class RoleNameConverter : JsonConverter<RoleName>
{
    /// <inheritdoc/>
    public override RoleName Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        new(reader.GetString()!);

    /// <inheritdoc/>
    public override void Write(Utf8JsonWriter writer, RoleName value, JsonSerializerOptions options) =>
        writer.WriteStringValue(value.Value);
}

/// <summary>A name as a JSON text.</summary>
public sealed class ResourceNameConverter : JsonConverter<ResourceName>
{
    /// <inheritdoc/>
    public override ResourceName Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        new(reader.GetString()!);

    /// <inheritdoc/>
    public override void Write(Utf8JsonWriter writer, ResourceName value, JsonSerializerOptions options) =>
        writer.WriteStringValue(value.Value);
}

/// <summary>An epoch as <c>"generation.number"</c>.</summary>
public sealed class EpochConverter : JsonConverter<Epoch>
{
    /// <inheritdoc/>
    public override Epoch Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        try
        {
            return Epoch.Parse(reader.GetString()!);
        }
        catch (FormatException exception)
        {
            throw new JsonException(exception.Message, exception);
        }
    }

    /// <inheritdoc/>
    public override void Write(Utf8JsonWriter writer, Epoch value, JsonSerializerOptions options) =>
        writer.WriteStringValue(value.ToString());
}

/// <summary>A property as the JSON value it looks like: text, array of texts or object of texts.</summary>
public sealed class PropertyValueConverter : JsonConverter<PropertyValue>
{
    /// <inheritdoc/>
    public override PropertyValue Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        switch (reader.TokenType)
        {
            case JsonTokenType.String:
                return PropertyValue.Of(reader.GetString()!);
            case JsonTokenType.StartArray:
                var items = ImmutableArray.CreateBuilder<string>();
                while (reader.Read() && reader.TokenType != JsonTokenType.EndArray)
                    items.Add(reader.GetString()!);
                return PropertyValue.Of(items);
            case JsonTokenType.StartObject:
                var entries = new Dictionary<string, string>(StringComparer.Ordinal);
                while (reader.Read() && reader.TokenType != JsonTokenType.EndObject)
                {
                    var key = reader.GetString()!;
                    reader.Read();
                    entries[key] = reader.GetString()!;
                }

                return PropertyValue.Of(entries);
            default:
                throw new JsonException(
                    $"A property must be a string, a list or a map of strings, not {reader.TokenType}."
                );
        }
    }

    /// <inheritdoc/>
    public override void Write(Utf8JsonWriter writer, PropertyValue value, JsonSerializerOptions options)
    {
        if (value.Text is { } text)
        {
            writer.WriteStringValue(text);
        }
        else if (value.Items is { } items)
        {
            writer.WriteStartArray();
            foreach (var item in items)
                writer.WriteStringValue(item);
            writer.WriteEndArray();
        }
        else
        {
            writer.WriteStartObject();
            foreach (var (key, entry) in value.Entries!)
                writer.WriteString(key, entry);
            writer.WriteEndObject();
        }
    }
}
