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
    public bool HasOption(string prefix) =>
        (MountOptions ?? "").Split(',').Any(option => option.StartsWith(prefix, StringComparison.Ordinal));
}
