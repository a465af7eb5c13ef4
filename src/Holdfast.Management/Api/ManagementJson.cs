using System.Text.Json.Serialization;
using Holdfast.Cluster.Access;
using Holdfast.Contracts;
using Holdfast.Management.People;

namespace Holdfast.Management.Api;

/// <summary>Users and sessions as they are stored.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, Converters = [typeof(CamelCaseEnum<AccessLevel>)])]
[JsonSerializable(typeof(PeopleRecord))]
[JsonSerializable(typeof(SessionsRecord))]
[JsonSerializable(typeof(TokenUsageRecord))]
internal sealed partial class ManagementJson : JsonSerializerContext;
