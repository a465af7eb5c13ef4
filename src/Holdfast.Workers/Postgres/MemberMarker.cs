using System.Text.Json;
using System.Text.Json.Serialization;
using Holdfast.Cluster.Replication;
using Holdfast.Contracts.Helpers.Postgres;
using Holdfast.Linux.Files;

namespace Holdfast.Workers.Postgres;

/// <summary>Says whose a data directory is. Holdfast changes no directory without its own member's marker.</summary>
internal sealed record MemberMarker
{
    public const int CurrentFormat = 1;

    public required int Format { get; init; }

    public required string Cluster { get; init; }

    public required string Role { get; init; }

    public required string Node { get; init; }

    /// <summary>Gets the step that produced, or is producing, the content.</summary>
    public required DirectoryStep Step { get; init; }

    /// <summary>Gets the copy's ID; null until the step has finished.</summary>
    public string? CopyId { get; init; }

    public string? SystemId { get; init; }

    /// <summary>Gets the tablespace directories that an unfinished clone may have written to.</summary>
    public string[]? Tablespaces { get; init; }

    /// <summary>Reads one; null if it is missing or damaged.</summary>
    public static MemberMarker? Read(string path)
    {
        try
        {
            return File.Exists(path)
                ? JsonSerializer.Deserialize(File.ReadAllBytes(path), MarkerJson.Default.MemberMarker)
                : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    public void Write(string path) =>
        DurableFile.Write(
            path,
            JsonSerializer.SerializeToUtf8Bytes(this, MarkerJson.Default.MemberMarker),
            MemberStorage.PrivateFile
        );
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    UseStringEnumConverter = true,
    WriteIndented = true
)]
[JsonSerializable(typeof(MemberMarker))]
[JsonSerializable(typeof(DivergedWal))]
internal sealed partial class MarkerJson : JsonSerializerContext;
