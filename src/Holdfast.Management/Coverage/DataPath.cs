using Holdfast.Contracts.Nodes;

namespace Holdfast.Management.Coverage;

/// <summary>A path with its file system: a role's disk, a machine's volume, or neither if that is unknown.</summary>
internal sealed record DataPath(
    string Path,
    string Mount,
    SharedVolumeSummary? Disk = null,
    bool IsOnClusterVolume = false,
    LocalVolume? Volume = null
)
{
    /// <summary>Gets the device of <see cref="Disk"/>, as its role declares it.</summary>
    public string? Device { get; init; }
}
