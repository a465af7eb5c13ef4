using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using System.Text.RegularExpressions;

namespace Holdfast.Hosting;

/// <summary>Explains why a request body cannot be read. The serializer's own messages name .NET types.</summary>
public static partial class JsonErrors
{
    private const string UnknownField = "is unknown.";

    public static string DescribeSyntax(Exception error)
    {
        var place = error is JsonException { LineNumber: { } line, BytePositionInLine: { } column }
            ? $" at line {line + 1}, column {column + 1}"
            : "";
        var reason = error is JsonException ? Reason(error) : "It contains invalid Unicode.";
        return $"The request body is not valid JSON{place}: {reason}";
    }

    /// <summary>Returns the error for a body that could not be deserialized, with the key of the value.</summary>
    public static HoldfastException ToError(JsonException error, JsonTypeInfo body, string hint)
    {
        // Syntax errors come from the reader, with an internal subclass.
        if (error.InnerException is JsonException syntax && syntax.GetType() != typeof(JsonException))
            return Invalid(DescribeSyntax(syntax), null);

        var path = error.Path?.TrimStart('$').TrimStart('.') ?? "";
        var problem = DescribeValue(Reason(error), path, body);
        var message =
            problem == UnknownField ? $"Unknown field '{path}'."
            : path.Length == 0 ? $"The request body {problem}"
            : $"Field '{path}' {problem}";
        return Invalid(message, new(InvalidKeys: [new(path, problem)]));

        HoldfastException Invalid(string text, ErrorDetails? details) =>
            new(ErrorKind.Invalid, "request.invalid", text, hint, error, details: details);
    }

    private static string DescribeValue(string reason, string path, JsonTypeInfo body)
    {
        if (MissingFields().Match(reason) is { Success: true } missing)
            return $"is missing {missing.Groups[1].Value.TrimEnd('.')}.";
        if (!TypeName().IsMatch(reason))
            return $"is invalid: {reason}";
        if (reason.Contains("could not be mapped", StringComparison.Ordinal))
            return UnknownField;
        if (reason.Contains("null values", StringComparison.Ordinal))
            return "must not be null.";
        return Expected(TypeAt(path, body)) is { } expected ? $"must be {expected}." : "has an invalid value.";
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
