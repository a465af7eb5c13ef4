using System.Text.Json;
using System.Text.Json.Serialization;

namespace Holdfast.Blocks.ImageFiles.HelperVm;

/// <summary>An entry of <c>lsblk --tree</c>. A device with several parents has several.</summary>
internal sealed record BlockDevice
{
    public const string Columns = "KNAME,PKNAME,TYPE,HCTL,FSTYPE,UUID,LABEL,PTTYPE,PARTTYPE,PARTUUID,START,SIZE";

    [JsonPropertyName("kname")]
    public required string Name { get; init; }

    [JsonPropertyName("pkname")]
    public string? Parent { get; init; }

    public required string Type { get; init; }

    /// <summary>Gets the SCSI address of a disk. Its third number is the disk's position.</summary>
    [JsonPropertyName("hctl")]
    public string? Address { get; init; }

    [JsonPropertyName("fstype")]
    public string? Content { get; init; }

    public string? Uuid { get; init; }

    public string? Label { get; init; }

    [JsonPropertyName("pttype")]
    public string? Table { get; init; }

    [JsonPropertyName("parttype")]
    public string? PartitionType { get; init; }

    [JsonPropertyName("partuuid")]
    public string? PartitionId { get; init; }

    /// <summary>Gets the start of a partition, in units of 512 bytes.</summary>
    public long? Start { get; init; }

    /// <summary>Gets the size in bytes. That of a RAID array that did not start is 0.</summary>
    public long? Size { get; init; }

    public IReadOnlyList<BlockDevice>? Children { get; init; }
}

/// <summary>A line of <c>lvs</c> or <c>pvs</c>.</summary>
internal sealed record LvmEntry(
    [property: JsonPropertyName("vg_name")] string Group,
    [property: JsonPropertyName("lv_name")] string Name = "",
    [property: JsonPropertyName("lv_role")] string Role = "",
    [property: JsonPropertyName("pv_name")] string Device = ""
);

/// <summary>The block devices in the helper VM.</summary>
/// <param name="Links">The kernel name of the device that each link below <c>/dev</c> leads to.</param>
internal sealed record BlockReport(
    IReadOnlyList<BlockDevice> Devices,
    IReadOnlyDictionary<string, string> Links,
    IReadOnlyList<LvmEntry> LogicalVolumes,
    IReadOnlyList<LvmEntry> PhysicalVolumes
)
{
    public static BlockReport Read(Appliance vm)
    {
        var output = vm.Run(
                $"lsblk --json --bytes --tree=KNAME --output {BlockDevice.Columns} 2>/dev/null; echo; echo =; "
                    + "find /dev -type l -printf '%p %l\\n' 2>/dev/null; true"
            )
            .Split("\n=\n");
        var disks = Parse(output[0], root =>
            root.GetProperty("blockdevices").Deserialize(BlockJson.Default.BlockDeviceArray)
        );
        var devices = Flatten(disks).ToList();
        var links = output[^1].Split('\n').Select(line => line.Split(' ')).Where(fields => fields.Length == 2);
        var volumes = devices.Where(device => device.Content == VolumeLayout.PhysicalVolume).ToList();
        return new(
            devices,
            links.DistinctBy(link => link[0]).ToDictionary(link => link[0], link => Path.GetFileName(link[1])),
            volumes.Count > 0 ? Lvm("lv", "vg_name,lv_name,lv_role") : [],
            volumes.Exists(volume => devices.All(other => other.Parent != volume.Name))
                ? Lvm("pv", "vg_name,pv_name")
                : []
        );

        LvmEntry[] Lvm(string kind, string columns) =>
            Parse(vm.Run($"lvm {kind}s --reportformat json --options {columns} 2>/dev/null; true"), root =>
                root.GetProperty("report")[0].GetProperty(kind).Deserialize(BlockJson.Default.LvmEntryArray)
            );
    }

    /// <summary>Returns the kernel name of a device, given as that name or as a link.</summary>
    public string NameOf(string path) => Links.GetValueOrDefault(path) ?? Path.GetFileName(path);

    private static IEnumerable<BlockDevice> Flatten(IEnumerable<BlockDevice> devices) =>
        devices.Where(device => device.Size != 0).SelectMany(device => Flatten(device.Children ?? []).Prepend(device));

    private static T[] Parse<T>(string json, Func<JsonElement, T[]?> read)
    {
        try
        {
            // Labels need not be UTF-8.
            using var document = JsonDocument.Parse(System.Text.Encoding.UTF8.GetBytes(json));
            return read(document.RootElement) ?? throw new JsonException();
        }
        catch (Exception error) when (error is JsonException or KeyNotFoundException or InvalidOperationException)
        {
            throw new HelperException($"the helper VM cannot list its disks: {error.Message}");
        }
    }
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    NumberHandling = JsonNumberHandling.AllowReadingFromString,
    RespectNullableAnnotations = true
)]
[JsonSerializable(typeof(BlockDevice[]))]
[JsonSerializable(typeof(LvmEntry[]))]
[JsonSerializable(typeof(HelperVmDisks))]
internal sealed partial class BlockJson : JsonSerializerContext;
