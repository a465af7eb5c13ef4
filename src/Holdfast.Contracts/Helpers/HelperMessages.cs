using System.Text.Json;
using System.Text.Json.Serialization;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Contracts.Helpers;

/// <summary>A helper receives one request, sends any progress and warnings, and ends with a result or an error.</summary>
public enum HelperMessageKind : byte
{
    Request = 1,
    Progress = 2,
    Warning = 3,
    Result = 4,
    Error = 5,
}

/// <param name="Logins">The server logins and sealed passwords that the request refers to.</param>
/// <param name="Cache">The cache directory of the jobs that run as the helper's account; null for none.</param>
public sealed record HelperRequest(
    JsonElement Body,
    IReadOnlyDictionary<string, VaultLogin> Logins,
    string? Cache = null
);

/// <param name="Stage">One of the constants that the call declares.</param>
public sealed record HelperProgress(string Stage, long BytesDone = 0);

public enum HelperWarningKind
{
    General,

    /// <summary>The result lacks an item that could not be read.</summary>
    ItemOmitted,
}

public sealed record HelperWarning(HelperWarningKind Kind, string Message);

public sealed record HelperError(
    ErrorKind Kind,
    string Code,
    string Message,
    string? Hint,
    ErrorDetails? Details = null
)
{
    /// <summary>The code of an exception that is a bug.</summary>
    public const string Unexpected = "unexpected";

    public static HelperError Of(Exception exception)
    {
        var known = exception as HoldfastException;
        return new(
            known?.Kind ?? ErrorKind.Unavailable,
            known?.Code ?? Unexpected,
            known?.Message ?? $"{exception.GetType().Name}: {exception.Message}",
            known is null ? "This is a bug; please report it." : known.Hint,
            known?.Details
        );
    }

    public HoldfastException ToException() => new(Kind, Code, Message, Hint, details: Details);
}

/// <summary>The request or result of a call that needs none.</summary>
public sealed record NoContent;

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, UseStringEnumConverter = true)]
[JsonSerializable(typeof(HelperRequest))]
[JsonSerializable(typeof(HelperProgress))]
[JsonSerializable(typeof(HelperWarning))]
[JsonSerializable(typeof(HelperError))]
public sealed partial class HelperJson : JsonSerializerContext;
