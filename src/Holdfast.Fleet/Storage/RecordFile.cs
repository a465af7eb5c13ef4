using System.Buffers;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Holdfast.Linux.Files;

namespace Holdfast.Fleet.Storage;

/// <summary>A record in the data directory: <c>{ "format": N, "value": … }</c>, replaced atomically.</summary>
internal static class RecordFile
{
    public const UnixFileMode FileMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
    private const int Format = 1;

    /// <returns>Null if the file does not exist.</returns>
    /// <exception cref="HoldfastException"><c>fleet.record-too-new</c>, <c>fleet.record-damaged</c>.</exception>
    public static T? Read<T>(string path, JsonTypeInfo<T> type)
        where T : class
    {
        try
        {
            using var document = JsonDocument.Parse(File.ReadAllBytes(path));
            if (document.RootElement.GetProperty("format").GetInt32() > Format)
            {
                throw new HoldfastException(
                    ErrorKind.Conflict,
                    "fleet.record-too-new",
                    $"{path} was written by a newer release of Holdfast.",
                    "Upgrade this node."
                );
            }

            return document.RootElement.GetProperty("value").Deserialize(type)
                ?? throw new JsonException("It is null.");
        }
        catch (Exception error) when (error is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
        catch (Exception error) when (error is JsonException or KeyNotFoundException or InvalidOperationException)
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "fleet.record-damaged",
                $"{path} is damaged: {error.Message}",
                "Restore the file from a copy.",
                error
            );
        }
    }

    public static void Write<T>(string path, T value, JsonTypeInfo<T> type)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(buffer))
        {
            json.WriteStartObject();
            json.WriteNumber("format", Format);
            json.WritePropertyName("value");
            JsonSerializer.Serialize(json, value, type);
            json.WriteEndObject();
        }

        DurableFile.Write(path, buffer.WrittenSpan, FileMode);
    }

    public static void CreateDirectory(string path)
    {
        if (Directory.Exists(path))
            return;
        Directory.CreateDirectory(path, FileMode | UnixFileMode.UserExecute);
        DurableFolder.Sync(Path.GetDirectoryName(path)!, ifSupported: true);
    }
}
