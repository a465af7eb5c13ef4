using System.Text.Json;
using System.Text.Json.Serialization;
using Holdfast.Contracts.DisasterRecovery;

namespace Holdfast.DisasterRecovery.Volumes;

/// <summary>What the steps of a VM's recovery need. Journals store it.</summary>
/// <param name="Node">The node that runs the jobs.</param>
/// <param name="Files">The files to replace.</param>
/// <param name="Source">The name of the recovery directories that the new files come from.</param>
/// <param name="Kept">The name of those that get the present files; null to erase them.</param>
/// <param name="Restart">Whether the role was set to online.</param>
internal sealed record VmOrder(
    string Role,
    string Resource,
    string Node,
    IReadOnlyList<string> Files,
    string Source,
    string? Kept,
    bool Restart
)
{
    private const string Key = "vm";

    public int Version { get; init; } = 1;

    /// <summary>Gets what is restored into <see cref="Source"/>; null for an undo, whose files are there.</summary>
    public VmRestore? Restore { get; init; }

    /// <summary>Gets whether there is a present file to keep.</summary>
    public bool IsUndoable { get; init; }

    /// <summary>Returns null if the plan is of a volume.</summary>
    public static VmOrder? Of(RecoveryPlan plan) =>
        plan.Parameters.TryGetValue(Key, out var json)
            ? JsonSerializer.Deserialize(json, VmOrderJson.Default.VmOrder)
            : null;

    public Dictionary<string, string> ToParameters() =>
        new() { [Key] = JsonSerializer.Serialize(this, VmOrderJson.Default.VmOrder) };
}

/// <param name="Snapshot">The ID under which the node's vault lists it.</param>
internal sealed record VmRestore(string Vault, string PasswordFile, string Snapshot);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(VmOrder))]
internal sealed partial class VmOrderJson : JsonSerializerContext;
