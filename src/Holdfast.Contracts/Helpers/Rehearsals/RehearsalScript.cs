using System.Text.Json.Serialization;
using Holdfast.Cluster.Json;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Contracts.Helpers.Rehearsals;

/// <summary>What is rehearsed, as it is handed to the process that does so.</summary>
/// <param name="Role">The role's declaration.</param>
/// <param name="Node">The node it is rehearsed on.</param>
/// <param name="Disks">For each disk of the role the device to copy; null when another node may be using it.</param>
/// <param name="Frozen">Whether the owner has to hold the disks still first.</param>
public sealed record RehearsalScript(RoleSpec Role, string Node, IReadOnlyDictionary<string, string?> Disks, bool Frozen)
{
    /// <summary>The variable in which <c>holdfast rehearsal</c> takes it.</summary>
    public const string Variable = "HOLDFAST_REHEARSAL";

    /// <summary>Gets the command that checks the configuration, for each service that has one.</summary>
    public IReadOnlyDictionary<string, string[]>? ConfigTests { get; init; }
}

public static class RehearsalHelpers
{
    public static HelperCall<RehearsalScript, RehearsalOutcome> Rehearse => new("rehearse", RehearsalJson.Default);
}

/// <summary>The result of a rehearsal.</summary>
public sealed record RehearsalOutcome(double StartMs, IReadOnlyList<RehearsedResource> Resources);

[JsonSourceGenerationOptions(
    GenerationMode = JsonSourceGenerationMode.Metadata,
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, UseStringEnumConverter = true,
    Converters = [typeof(NodeNameConverter), typeof(RoleNameConverter), typeof(ResourceNameConverter), typeof(EpochConverter), typeof(PropertyValueConverter)])]
[JsonSerializable(typeof(RehearsalScript))]
[JsonSerializable(typeof(RehearsalOutcome))]
public sealed partial class RehearsalJson : JsonSerializerContext;
