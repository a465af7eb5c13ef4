using System.Text.Json;
using System.Text.Json.Serialization;
using Holdfast.Linux.Files;

namespace Holdfast.Blocks.Machines;

/// <summary>The file beside a machine's disk that permits a refresh, and says what the disk holds.</summary>
/// <param name="Root">The UUID of its file system.</param>
/// <param name="Tree">The snapshot's tree; null while the disk is being written.</param>
/// <param name="ModifiedTicks">The disk's modification time when it was complete.</param>
internal sealed record MachineDiskRecord(
    int Version,
    Guid Root,
    bool IsFormatted = false,
    string? Tree = null,
    long ModifiedTicks = 0
)
{
    public const int NewestVersion = 1;

    public static string PathOf(string disk) => disk + ".holdfast.json";

    /// <summary>Returns null if there is none that this release understands.</summary>
    public static MachineDiskRecord? Read(string disk)
    {
        try
        {
            var json = File.ReadAllBytes(PathOf(disk));
            var record = JsonSerializer.Deserialize(json, MachineDiskJson.Default.MachineDiskRecord);
            return record?.Version == NewestVersion ? record : null;
        }
        catch (Exception error) when (error is FileNotFoundException or JsonException)
        {
            return null;
        }
    }

    public void Write(string disk) =>
        DurableFile.Write(
            PathOf(disk),
            JsonSerializer.SerializeToUtf8Bytes(this, MachineDiskJson.Default.MachineDiskRecord),
            UnixFileMode.UserRead | UnixFileMode.UserWrite
        );
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(MachineDiskRecord))]
internal sealed partial class MachineDiskJson : JsonSerializerContext;
