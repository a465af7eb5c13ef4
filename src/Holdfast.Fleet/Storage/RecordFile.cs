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
        catch (Exception error)
            when (error is JsonException or KeyNotFoundException or InvalidOperationException or FormatException)
        {
            throw Damaged(path, error.Message);
        }
    }

    /// <summary>Reads a record that can be rebuilt.</summary>
    /// <returns>Null if the file does not exist, or is damaged; the latter adds a warning.</returns>
    public static T? TryRead<T>(string path, JsonTypeInfo<T> type, List<string> warnings)
        where T : class
    {
        try
        {
            return Read(path, type);
        }
        catch (HoldfastException error) when (error.Code == "fleet.record-damaged")
        {
            warnings.Add(error.Message);
            return null;
        }
    }

    public static HoldfastException Damaged(string path, string cause) =>
        new(ErrorKind.Conflict, "fleet.record-damaged", $"{path} is damaged: {cause}", "Restore the file from a copy.");

    /// <summary>Keeps a damaged record that is about to be replaced.</summary>
    public static void SetAside(string path)
    {
        if (File.Exists(path))
            File.Move(path, $"{path}.damaged", overwrite: true);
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
