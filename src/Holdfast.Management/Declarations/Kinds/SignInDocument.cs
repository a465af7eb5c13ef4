using System.Text.Json.Serialization;
using Holdfast.Cluster.Access;
using Holdfast.Contracts;
using Holdfast.Contracts.Users;

namespace Holdfast.Management.Declarations.Kinds;

/// <summary>The settings of signing in, which the API sets with several operations.</summary>
internal sealed record SignInDocument(
    bool RequireSecondFactor = false,
    SsoSettings? Sso = null,
    string? SsoClientSecret = null,
    IReadOnlyList<SignInLink>? SsoLinks = null
);

/// <summary>A local user and the same person's subject at the provider.</summary>
internal sealed record SignInLink(string User, string Subject);

[JsonSourceGenerationOptions(
    GenerationMode = JsonSourceGenerationMode.Metadata,
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    Converters = [typeof(CamelCaseEnum<AccessLevel>)]
)]
[JsonSerializable(typeof(SignInDocument))]
internal sealed partial class SignInDocumentJson : JsonSerializerContext;
