using System.Text.Json.Serialization;

namespace Holdfast.Contracts.DisasterRecovery;

/// <summary>A block device or image file, as one machine sees it.</summary>
/// <param name="Path">The path under which it was found.</param>
public sealed record DiskFacts(string Path, long Bytes)
{
    /// <summary>Gets its link in <c>/dev/disk/by-id</c>, which is the same on every node and after a reboot.</summary>
    public string? StablePath { get; init; }

    public string? Wwid { get; init; }

    /// <summary>Gets whether it is a dm-crypt device or lies on one. Earlier releases did not record it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsEncrypted { get; init; }

    /// <summary>Gets the signature on it: a file system, a partition table, or a RAID, LVM or LUKS header.</summary>
    public string? Content { get; init; }

    public string? Uuid { get; init; }

    public string? Label { get; init; }

    /// <summary>Gets whether its first and last MiB are zero. Data without a signature is not blank.</summary>
    public bool IsBlank { get; init; }

    public bool IsReadOnly { get; init; }

    /// <summary>Gets its logical sector size; null for an image file.</summary>
    public int? SectorBytes { get; init; }

    /// <summary>Gets the largest sector size on which its file system can be mounted; null if unknown.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? FileSystemSectorBytes { get; init; }

    /// <summary>Gets the first error in a sample of reads from all over it; null if there was none.</summary>
    public string? ReadError { get; init; }

    /// <summary>Gets what uses it on this machine, to follow "is", such as <c>mounted on /srv</c>.</summary>
    public string? UsedBy { get; init; }
}
