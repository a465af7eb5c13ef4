using System.Text.Json.Serialization;
using Holdfast.Cluster.Access;

namespace Holdfast.Contracts.Users;

/// <summary>The messages of the second factor and of single sign-on.</summary>
[JsonSourceGenerationOptions(
    GenerationMode = JsonSourceGenerationMode.Metadata,
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true,
    Converters = [typeof(CamelCaseEnum<AccessLevel>)]
)]
[JsonSerializable(typeof(EnrollmentRequest))]
[JsonSerializable(typeof(Enrollment))]
[JsonSerializable(typeof(SecondFactorPolicy))]
[JsonSerializable(typeof(SignInOptions))]
[JsonSerializable(typeof(SsoStatus))]
[JsonSerializable(typeof(SsoClientSecret))]
[JsonSerializable(typeof(SsoLinkRequest))]
public sealed partial class SignInJson : JsonSerializerContext;
