using System.Text.Json;
using System.Text.Json.Serialization;

namespace Holdfast.Blocks.Hydration;

/// <summary>What an instant restore is. A copy stays in an extended attribute of the finished target.</summary>
/// <param name="Id">The ID of the recovery.</param>
/// <param name="Identity">A digest of the arguments that decide the content.</param>
/// <param name="Snapshot">The ID of the first snapshot.</param>
public sealed record InstantRecord(int Version, string Id, DateTimeOffset Created, string Identity, string Snapshot)
{
    public const int NewestVersion = 1;

    /// <summary>Gets the additional directories, such as tablespaces.</summary>
    public IReadOnlyList<string> OtherTargets { get; init; } = [];

    /// <summary>Gets the inode of the finished target, so that a copy of the attribute is not valid.</summary>
    public ulong? Inode { get; init; }

    /// <summary>Gets the name of the restored database; null for files.</summary>
    public string? Database { get; init; }

    /// <summary>Gets the shell command that starts the server of <see cref="Database"/>.</summary>
    public string? StartCommand { get; init; }

    /// <summary>Gets some visible names that the finished target had, to notice that it has been emptied.</summary>
    public IReadOnlyList<string>? Names { get; init; }

    internal static InstantRecord Parse(ReadOnlySpan<byte> json, string path)
    {
        try
        {
            if (
                JsonSerializer.Deserialize(json, InstantJson.Default.RecordVersion)?.Version
                is > NewestVersion
                    and var v
            )
                throw HydrationErrors.TooNew(path, v);
            return JsonSerializer.Deserialize(json, InstantJson.Default.InstantRecord) ?? throw new JsonException();
        }
        catch (JsonException)
        {
            throw HydrationErrors.Damaged(path, "is malformed");
        }
    }

    internal byte[] ToJson() => JsonSerializer.SerializeToUtf8Bytes(this, InstantJson.Default.InstantRecord);
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true
)]
[JsonSerializable(typeof(InstantRecord))]
[JsonSerializable(typeof(State.RecordVersion))]
internal sealed partial class InstantJson : JsonSerializerContext;
