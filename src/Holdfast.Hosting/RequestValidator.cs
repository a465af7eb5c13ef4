using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using Holdfast.Configuration;
using Microsoft.AspNetCore.Http;

namespace Holdfast.Hosting;

/// <summary>
/// Rejects the parts of a state-changing request that its handler would ignore. An ignored <c>dry_run</c> would perform
/// the real operation. Every method throws <see cref="HoldfastException"/> with code <c>request.invalid</c>.
/// </summary>
public static class RequestValidator
{
    private static readonly string[] BooleanParameters = ["dryRun", "finish"];

    /// <summary>Rejects unknown and repeated query parameters, and boolean values that would be misread.</summary>
    public static void ValidateQuery(IQueryCollection query, IReadOnlyCollection<string> known)
    {
        // ASP.NET Core looks parameters up without regard to case.
        var names = StringComparer.OrdinalIgnoreCase;
        foreach (var (name, values) in query)
        {
            if (!known.Contains(name, names))
                throw Invalid($"Unknown query parameter '{name}'. {Suggest(name, known)}");
            if (values.Count > 1)
                throw Invalid($"Query parameter '{name}' is given more than once.");
            if (BooleanParameters.Contains(name, names) && Booleans.Parse(values) is null)
                throw Invalid($"Query parameter '{name}' is '{values}'; it must be true or false.");
        }
    }

    /// <summary>Reads a JSON body and leaves it readable for the handler. Returns null for an empty body.</summary>
    public static async Task<JsonNode?> PeekJsonAsync(HttpContext http)
    {
        // Buffered in memory, because EnableBuffering writes large bodies and their passwords to a temporary file.
        var buffer = new MemoryStream();
        await http.Request.Body.CopyToAsync(buffer, http.RequestAborted);
        http.Request.Body = buffer;
        buffer.Position = 0;
        try
        {
            var options = new JsonDocumentOptions { AllowDuplicateProperties = false };
            return buffer.Length == 0 ? null : JsonNode.Parse(buffer, documentOptions: options);
        }
        catch (Exception exception) when (exception is JsonException or InvalidOperationException)
        {
            throw Invalid(JsonErrors.DescribeSyntax(exception));
        }
        finally
        {
            buffer.Position = 0;
        }
    }

    /// <summary>For requests that take no body: accepts only nothing, <c>null</c> and <c>{}</c>.</summary>
    public static void ValidateEmpty(JsonNode? body)
    {
        if (body is JsonObject { Count: > 0 } fields)
            throw Invalid($"Unknown field '{fields.First().Key}'. This request takes no body.");
        if (body is not (null or JsonObject))
            throw Invalid("This request takes no body.");
    }

    /// <summary>Rejects fields, at any depth, that <paramref name="type"/> does not have.</summary>
    public static void ValidateFields(JsonNode? body, JsonTypeInfo type) => ValidateFields(body, type, "");

    /// <summary>The error for a request that was rejected before it had any effect.</summary>
    public static HoldfastException Invalid(string message) =>
        new(ErrorKind.Invalid, "request.invalid", message, "Nothing was changed.");

    // Values of the wrong type are left to the deserializer, and so are types with their own converter.
    private static void ValidateFields(JsonNode? node, JsonTypeInfo type, string path)
    {
        switch (type.Kind, node)
        {
            case (JsonTypeInfoKind.Enumerable, JsonArray items):
                foreach (var (index, item) in items.Index())
                    Descend(item, type.ElementType!, $"{path}[{index}]");
                break;
            case (JsonTypeInfoKind.Dictionary, JsonObject entries):
                foreach (var (name, value) in entries)
                    Descend(value, type.ElementType!, PathOf(name));
                break;
            case (JsonTypeInfoKind.Object, JsonObject fields):
                // A property with [JsonIgnore] is listed, but has no getter.
                var known = type.Properties.Where(field => field.Get is not null).ToDictionary(field => field.Name);
                foreach (var (name, value) in fields)
                {
                    if (!known.TryGetValue(name, out var property))
                        throw Invalid($"Unknown field '{PathOf(name)}'. {Suggest(name, known.Keys)}");
                    if (property.CustomConverter is null)
                        Descend(value, property.PropertyType, PathOf(name));
                }
                break;
        }

        string PathOf(string name) => path.Length == 0 ? name : $"{path}.{name}";

        void Descend(JsonNode? child, Type childType, string childPath)
        {
            if (child is JsonObject or JsonArray)
            {
                var childInfo = type.Options.GetTypeInfo(Nullable.GetUnderlyingType(childType) ?? childType);
                ValidateFields(child, childInfo, childPath);
            }
        }
    }

    private static string Suggest(string name, IReadOnlyCollection<string> known) =>
        NearestName.Of(name, known) is { } nearest ? $"Did you mean '{nearest}'?"
        : known.Count == 0 ? "This request takes none."
        : $"Valid names: {string.Join(", ", known)}.";
}
