using System.Text.Json.Serialization;
using Holdfast.Agent.Resources.Drbd;
using Holdfast.Cluster.Json;
using Holdfast.Contracts.ReplicatedDisks;

namespace Holdfast.Agent.ReplicatedDisks;

/// <summary>The messages between nodes about the copies of replicated disks.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    UseStringEnumConverter = true,
    Converters = [typeof(NodeNameConverter)]
)]
[JsonSerializable(typeof(ReplicaOrder))]
[JsonSerializable(typeof(ReplicaSurvey))]
[JsonSerializable(typeof(DiskActivity))]
internal sealed partial class ReplicaJson : JsonSerializerContext;
