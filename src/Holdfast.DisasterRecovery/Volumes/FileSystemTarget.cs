using Holdfast.Vault.Snapshots;

namespace Holdfast.DisasterRecovery.Volumes;

/// <summary>A file system that is yet to be created on a disk.</summary>
/// <param name="SectorBytes">The disk's logical sector size; null if it is unknown.</param>
/// <param name="MountOptions">As declared, separated by commas.</param>
internal sealed record FileSystemTarget(
    string Type,
    long DiskBytes,
    int? SectorBytes = null,
    string? MountOptions = null
)
{
    /// <summary>Gets the former disk as the snapshot records it.</summary>
    public RecordedDisk? Recorded { get; init; }

    public string[] Options => (MountOptions ?? "").Split(',', StringSplitOptions.RemoveEmptyEntries);

    public bool HasOption(string prefix) => Options.Any(option => option.StartsWith(prefix, StringComparison.Ordinal));

    public string? ValueOf(string key) =>
        Options.LastOrDefault(option => option.StartsWith($"{key}=", StringComparison.Ordinal))?[(key.Length + 1)..];
}
