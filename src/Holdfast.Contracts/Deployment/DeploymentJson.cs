using System.Text.Json.Serialization;

namespace Holdfast.Contracts.Deployment;

[JsonSourceGenerationOptions(
    GenerationMode = JsonSourceGenerationMode.Metadata,
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    Converters = [typeof(CamelCaseEnum<HostCheckResult>)]
)]
[JsonSerializable(typeof(HostKeyRequest))]
[JsonSerializable(typeof(HostKey))]
[JsonSerializable(typeof(DeployRequest))]
[JsonSerializable(typeof(DeployPlan))]
[JsonSerializable(typeof(DeployCluster))]
public sealed partial class DeploymentJson : JsonSerializerContext;
