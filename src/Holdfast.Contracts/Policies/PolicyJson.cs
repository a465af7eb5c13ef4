using System.Collections.Immutable;
using System.Text.Json.Serialization;

namespace Holdfast.Contracts.Policies;

/// <summary>Policies as JSON: in the cluster's store and in the API.</summary>
[JsonSourceGenerationOptions(
    GenerationMode = JsonSourceGenerationMode.Metadata,
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull, UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow, RespectNullableAnnotations = true,
    Converters = [typeof(CamelCaseEnum<ThingKind>)])]
[JsonSerializable(typeof(Policy))]
[JsonSerializable(typeof(ImmutableArray<Policy>))]
[JsonSerializable(typeof(PoliciesRecord))]
[JsonSerializable(typeof(PolicyPreview))]
[JsonSerializable(typeof(Inventory))]
[JsonSerializable(typeof(ScheduleRuns))]
[JsonSerializable(typeof(PolicyYaml))]
[JsonSerializable(typeof(PolicyVault))]
[JsonSerializable(typeof(ImmutableArray<PolicyVault>))]
[JsonSerializable(typeof(RetentionReport))]
[JsonSerializable(typeof(UnmanagedList))]
[JsonSerializable(typeof(AdoptRequest))]
[JsonSerializable(typeof(AdoptResult))]
[JsonSerializable(typeof(ExpireRequest))]
[JsonSerializable(typeof(ExpireResult))]
[JsonSerializable(typeof(AcceptChangeRequest))]
[JsonSerializable(typeof(AcceptChangeResult))]
[JsonSerializable(typeof(MissingReport))]
[JsonSerializable(typeof(AcceptLossRequest))]
[JsonSerializable(typeof(AcceptLossResult))]
[JsonSerializable(typeof(RenamePolicyRequest))]
public sealed partial class PolicyJson : JsonSerializerContext;
