using System.Text.Json.Serialization;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Formatting;

namespace Holdfast.Contracts.Helpers.DisasterRecovery;

public enum WriteBackPhase
{
    /// <summary>Checks the snapshot and the disk, and writes nothing.</summary>
    Check,
    Image,
    Format,
    Files,
}

/// <summary>The part of a write-back that touches data (ADR 89).</summary>
public static class WriteBackHelpers
{
    public const string Writing = "writing";
    public const string Verifying = "verifying";

    public static HelperCall<WriteBackRequest, NoContent> For(WriteBackPhase phase) =>
        new($"write-back-{Phrases.Word(phase)}", WriteBackJson.Default);

    public static string Describe(WriteBackOrder order, HelperProgress progress) =>
        progress.Stage == Verifying
            ? $"verifying {order.Device}"
            : $"writing snapshot {order.Snapshot[..8]}: {SizeText.Format(progress.BytesDone)} done";
}

/// <param name="Directory">The parent of the disk's mount point.</param>
public sealed record WriteBackRequest(WriteBackOrder Order, string Directory);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(WriteBackRequest))]
[JsonSerializable(typeof(NoContent))]
public sealed partial class WriteBackJson : JsonSerializerContext;
