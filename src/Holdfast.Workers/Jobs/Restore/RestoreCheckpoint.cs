using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Holdfast.Contracts.Jobs;

namespace Holdfast.Workers.Jobs;

/// <summary>Recorded before a restore writes anything, so that a later attempt knows that it is not the first.</summary>
/// <param name="Request">Identifies what was requested, because a job can be changed between attempts.</param>
/// <param name="Snapshot">The snapshot's ID, so that <c>latest</c> stays the same one.</param>
internal sealed record RestoreCheckpoint(string Request, string Snapshot)
{
    public static string RequestOf(RestoreJob job) =>
        Convert.ToHexStringLower(
            SHA256.HashData(
                Encoding.UTF8.GetBytes(
                    string.Join('\0', [job.Vault.Location, job.Snapshot, job.Target, .. job.Include])
                        + (job.Inside ? "\0\0inside" : "")
                        + string.Concat(job.InsideOptions?.ToArguments() ?? [])
                )
            )
        );

    /// <summary>Null if there is none, or if the job was of another kind when it was saved.</summary>
    public static RestoreCheckpoint? Read(JsonElement? saved) =>
        saved is { ValueKind: JsonValueKind.Object } json
            ? json.Deserialize(RestoreCheckpointJson.Default.RestoreCheckpoint)
            : null;

    public JsonElement ToJson() =>
        JsonSerializer.SerializeToElement(this, RestoreCheckpointJson.Default.RestoreCheckpoint);
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(RestoreCheckpoint))]
internal sealed partial class RestoreCheckpointJson : JsonSerializerContext;
