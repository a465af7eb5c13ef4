using System.Text.Json;
using System.Text.Json.Serialization;
using Holdfast.Linux.Qemu;
using Holdfast.Protection.Images;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Protection.VirtualMachines;

/// <summary>What a snapshot records of a file that is a running VM's disk.</summary>
/// <param name="Index">Its place in the VM's boot order.</param>
/// <param name="Length">The size that the guest sees.</param>
/// <param name="Checkpoint">Names the dirty bitmap that has the changes since this snapshot, and since no other.</param>
/// <param name="Increments">How many backups in a row have relied on bitmaps.</param>
/// <param name="Consistency">That of this VM, which the snapshot's other files can only lower.</param>
public sealed record VmDiskRecord(
    int Version,
    string Role,
    int Index,
    string Path,
    string Format,
    long Length,
    int BlobSize,
    string Checkpoint,
    int Increments,
    string Consistency
)
{
    public const int CurrentVersion = 1;

    /// <summary>The largest disk. Its list of blobs takes half of the 1 GiB that a vault allows a directory.</summary>
    public const long MaxLength = 8L << 40;

    private const int SmallestBlob = 64 << 10;
    private const int PreferredBlobs = 1 << 18;
    private const int BlobsPerSegment = 4096;

    internal ImageLayout Layout =>
        new()
        {
            Length = Length,
            BlobSize = BlobSize,
            SegmentSize = (long)BlobSize * BlobsPerSegment,
        };

    internal int Blobs => (int)((Length + BlobSize - 1) / BlobSize);

    /// <summary>Larger disks get larger blobs, because every snapshot stores the whole list.</summary>
    public static int BlobSizeFor(long length)
    {
        var size = SmallestBlob;
        while (size < ImageLayout.LargestBlob && length / size > PreferredBlobs)
            size *= 2;
        return size;
    }

    /// <summary>Reads a snapshot's records. One of a later version is left out, and its file is an ordinary one.</summary>
    public static IReadOnlyList<VmDiskRecord> Of(Snapshot snapshot) =>
        [.. snapshot.Facts.VmDisks.Select(Parse).OfType<VmDiskRecord>()];

    public string ToFact() => JsonSerializer.Serialize(this, VmDiskJson.Default.VmDiskRecord);

    internal int LengthOfBlob(int blob) => (int)Math.Min(BlobSize, Length - ((long)blob * BlobSize));

    private static VmDiskRecord? Parse(string fact)
    {
        try
        {
            return
                JsonSerializer.Deserialize(fact, VmDiskJson.Default.VmDiskRecord)
                    is {
                        Version: CurrentVersion,
                        Format: "raw" or DiskImage.Qcow2,
                        Length: > 0 and <= MaxLength
                    } record
                && record.BlobSize == BlobSizeFor(record.Length)
                ? record
                : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true
)]
[JsonSerializable(typeof(VmDiskRecord))]
internal sealed partial class VmDiskJson : JsonSerializerContext;
