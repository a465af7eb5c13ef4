using System.Text.Json.Serialization;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Disks;
using Holdfast.Contracts.Formatting;

namespace Holdfast.Contracts.Helpers.DisasterRecovery;

public enum WriteBackPhase
{
    /// <summary>Checks the snapshot and the disk, and writes nothing.</summary>
    Check,
    Image,
    Format,
    Files,

    /// <summary>Saves the disk's contents as a safety copy.</summary>
    Save,
}

/// <summary>The part of a write-back that touches data (ADR 89).</summary>
public static class WriteBackHelpers
{
    public const string Writing = "writing";
    public const string Verifying = "verifying";
    public const string Reading = "reading";
    public const string Saving = "saving";

    public static HelperCall<WriteBackRequest, WriteBackResult> For(WriteBackPhase phase) =>
        new($"write-back-{Phrases.Word(phase)}", WriteBackJson.Default);

    public static string Describe(WriteBackOrder order, HelperProgress progress) =>
        progress.Stage switch
        {
            Verifying => $"verifying {order.Device}",
            Saving => $"saving {order.Device}: {SizeText.Format(progress.BytesDone)} done",
            _ => $"{progress.Stage} snapshot {order.Snapshot[..8]}: {SizeText.Format(progress.BytesDone)} done",
        };
}

/// <param name="Directory">The parent of the disk's mount point.</param>
public sealed record WriteBackRequest(WriteBackOrder Order, string Directory)
{
    public string? Cluster { get; init; }

    public string? Role { get; init; }

    public string? MountOptions { get; init; }

    /// <summary>Gets the mount points of the role's disks, by <c>ROLE/RESOURCE</c>.</summary>
    public IReadOnlyDictionary<string, string>? RoleDisks { get; init; }

    /// <summary>Gets whether the check may skip reading the snapshot's data.</summary>
    public bool IsVerified { get; init; }

    /// <summary>Gets the safety copy of another disk of the held role, whose time this one shares.</summary>
    public string? EarlierSafetyCopy { get; init; }

    /// <summary>Gets the options for mkfs that the check has returned.</summary>
    public IReadOnlyList<string>? FormatArguments { get; init; }

    /// <summary>Gets the features that the check has returned.</summary>
    public FileSystemFeatures? Features { get; init; }
}

/// <param name="FormatArguments">From a check: the options for mkfs that make the files fit.</param>
/// <param name="SafetyCopy">From a save: the snapshot's ID.</param>
public sealed record WriteBackResult(IReadOnlyList<string>? FormatArguments = null, string? SafetyCopy = null)
{
    /// <summary>Gets, from a check, what the mount options need of a new file system.</summary>
    public FileSystemFeatures? Features { get; init; }
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(WriteBackRequest))]
[JsonSerializable(typeof(WriteBackResult))]
public sealed partial class WriteBackJson : JsonSerializerContext;
