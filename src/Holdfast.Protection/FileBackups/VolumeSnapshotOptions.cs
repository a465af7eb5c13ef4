using Holdfast.Protection.VolumeSnapshots;

namespace Holdfast.Protection.FileBackups;

/// <param name="Owner">Names the volume snapshots. Those that the owner's other runs left behind are removed.</param>
/// <param name="Log">Receives the reason for each source that is read live.</param>
public sealed record VolumeSnapshotOptions(string Owner, string Run, SnapshotMethods Methods, Action<string> Log)
{
    public TreeSource Source { get; init; }

    /// <summary>Gets whether the content of other volumes that are mounted below the sources is excluded.</summary>
    public bool ExcludesOtherVolumes { get; init; }
}
