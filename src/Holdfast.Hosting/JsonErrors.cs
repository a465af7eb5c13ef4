using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using System.Text.RegularExpressions;

namespace Holdfast.Hosting;

/// <summary>Explains why a request body cannot be read. The serializer's own messages name .NET types.</summary>
public static partial class JsonErrors
{
    public static string DescribeSyntax(Exception error)
    {
        var place = error is JsonException { LineNumber: { } line, BytePositionInLine: { } column }
            ? $" at line {line + 1}, column {column + 1}"
            : "";
        var reason = error is JsonException ? Reason(error) : "It contains invalid Unicode.";
        return $"The request body is not valid JSON{place}: {reason}";
    }

    public static string Describe(JsonException error, JsonTypeInfo body)
    {
        // Syntax errors come from the reader, with an internal subclass.
        if (error.InnerException is JsonException syntax && syntax.GetType() != typeof(JsonException))
            return DescribeSyntax(syntax);

        var path = error.Path?.TrimStart('$').TrimStart('.') ?? "";
        var subject = path.Length == 0 ? "The request body" : $"Field '{path}'";
        var reason = Reason(error);
        if (MissingFields().Match(reason) is { Success: true } missing)
            return $"{subject} is missing {missing.Groups[1].Value.TrimEnd('.')}.";
        if (!TypeName().IsMatch(reason))
            return $"{subject} is invalid: {reason}";
        if (reason.Contains("could not be mapped", StringComparison.Ordinal))
            return $"Unknown field '{path}'.";
        if (reason.Contains("null values", StringComparison.Ordinal))
            return $"{subject} must not be null.";
        return Expected(TypeAt(path, body)) is { } expected
            ? $"{subject} must be {expected}."
            : $"{subject} has an invalid value.";
    }

    private static string Reason(Exception error) => Diagnostics().Replace(error.Message, "");

    private static JsonTypeInfo? TypeAt(string path, JsonTypeInfo type)
    {
        foreach (var name in PathSegment().Matches(path).Select(segment => segment.Groups["name"].Value))
        {
            var inner = type.ElementType ?? type.Properties.FirstOrDefault(field => field.Name == name)?.PropertyType;
            if (inner is null || !type.Options.TryGetTypeInfo(Nullable.GetUnderlyingType(inner) ?? inner, out var next))
                return null;
            type = next;
        }

        return type;
    }

    private static string? Expected(JsonTypeInfo? info) =>
        info switch
        {
            null => null,
            { Kind: JsonTypeInfoKind.Enumerable } => "a list",
            { Kind: JsonTypeInfoKind.Object or JsonTypeInfoKind.Dictionary } => "an object",
            { Type.IsEnum: true } => $"one of {string.Join(", ", Choices(info))}",
            _ when info.Type == typeof(DateTimeOffset) => "a time such as 2026-11-21T13:05:00Z",
            _ => Type.GetTypeCode(info.Type) switch
            {
                TypeCode.String => "a string",
                TypeCode.Boolean => "true or false",
                >= TypeCode.SByte and <= TypeCode.UInt64 => "a whole number within its range",
                TypeCode.Single or TypeCode.Double or TypeCode.Decimal => "a number",
                _ => null,
            },
        };

    private static IEnumerable<string> Choices(JsonTypeInfo info) =>
        Enum.GetNames(info.Type).Select(name => JsonSerializer.Serialize(Enum.Parse(info.Type, name), info));

    [GeneratedRegex(
        @" (Path: \$|LineNumber: |Change the reader options|Expected the input to start).*",
        RegexOptions.Singleline
    )]
    private static partial Regex Diagnostics();

    [GeneratedRegex("missing required properties[^:]*: (.*)")]
    private static partial Regex MissingFields();

    [GeneratedRegex(@"\b(System|Holdfast)\.[A-Z]")]
    private static partial Regex TypeName();

    [GeneratedRegex(@"\['(?<name>.*?)'\]|\[(?<name>[0-9]+)\]|(?<name>[^.\[]+)")]
    private static partial Regex PathSegment();
}
