using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Holdfast.Blocks.Scsi.Reservations;
using Holdfast.Blocks.State;
using Holdfast.Linux.Files;

namespace Holdfast.Blocks.Scsi;

/// <summary>The versioned JSON files of a target's state directory.</summary>
internal static class TargetStateFile
{
    public const int NewestVersion = 1;
    public const string NotSavedCode = "iscsi.state-not-saved";

    /// <summary>Returns null only if the file does not exist. An unreadable file is never treated as empty.</summary>
    public static T? Load<T>(string path, JsonTypeInfo<T> type, Func<T, bool> isValid, string hint)
        where T : class
    {
        try
        {
            var json = File.ReadAllBytes(path);
            var version = JsonSerializer.Deserialize(json, TargetStateJson.Default.RecordVersion)?.Version;
            if (version > NewestVersion)
            {
                throw new HoldfastException(
                    ErrorKind.Conflict,
                    "iscsi.state-too-new",
                    $"{path} has format version {version}; this release supports {NewestVersion}.",
                    "Use a newer release of Holdfast."
                );
            }

            return JsonSerializer.Deserialize(json, type) is { } content && isValid(content)
                ? content
                : throw new JsonException("Its content is inconsistent.");
        }
        catch (FileNotFoundException)
        {
            return null;
        }
        catch (Exception error) when (error is JsonException or IOException or UnauthorizedAccessException)
        {
            var message = $"{path} cannot be read: {error.Message}";
            throw new HoldfastException(ErrorKind.Conflict, "iscsi.state-damaged", message, hint, error);
        }
    }

    public static void Save<T>(string path, T content, JsonTypeInfo<T> type)
    {
        try
        {
            var json = JsonSerializer.SerializeToUtf8Bytes(content, type);
            DurableFile.Write(path, json, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new HoldfastException(
                ErrorKind.Unavailable,
                NotSavedCode,
                $"{path} cannot be saved: {error.Message.TrimEnd('.')}.",
                "Check the disk and its free space. Until then, reservations cannot be changed.",
                error
            );
        }
    }
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true,
    WriteIndented = true
)]
[JsonSerializable(typeof(RecordVersion))]
[JsonSerializable(typeof(SavedReservations))]
[JsonSerializable(typeof(SavedImages))]
internal sealed partial class TargetStateJson : JsonSerializerContext;
