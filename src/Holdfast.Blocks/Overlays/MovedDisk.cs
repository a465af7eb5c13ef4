using Holdfast.Blocks.State;
using Holdfast.Linux.Files;

namespace Holdfast.Blocks.Overlays;

/// <summary>The overlay that a finished mirror has left behind, in the state directory of a recovery.</summary>
public sealed class MovedDisk(string stateDirectory, int disk)
{
    private readonly OverlayFiles _files = new(Path.Join(stateDirectory, StateDirectory.DataName), disk);

    /// <summary>Gets whether the overlay still equals the target, unless another program has written to that.</summary>
    public bool IsOverlayCurrent => File.Exists(_files.Unchanged);

    /// <summary>Gets when the overlay was last written; null if the disk has not moved.</summary>
    public DateTimeOffset? OverlayTime => File.Exists(_files.Moved) ? File.GetLastWriteTimeUtc(_files.Overlay) : null;

    /// <summary>Throws unless the target is still there, and has never failed. The recovery must be stopped.</summary>
    /// <exception cref="HoldfastException"><c>mirror.*</c>.</exception>
    public void RequireSoundTarget()
    {
        if (OverlayFiles.Read(_files.Moved) is not { } record)
            return;
        if (File.Exists(_files.TargetFailed))
            throw new HoldfastException(
                ErrorKind.Conflict,
                OverlayDisk.MirrorFailedCode,
                $"{record.Target} had an I/O error after the switch."
            );
        MirrorTarget.OpenMoved(record, length: 0).Dispose();
    }

    /// <summary>Records that the target has been written.</summary>
    public void OutdateOverlay() => _files.Remove(_files.Unchanged);

    /// <summary>Makes the overlay the disk again. It lacks what was written since the move.</summary>
    /// <exception cref="HoldfastException"><c>recovery.running</c>.</exception>
    public void ReturnToOverlay()
    {
        if (!File.Exists(_files.Moved))
            return;
        using var locked = StateDirectory.Lock(stateDirectory);
        File.Delete(_files.Moved);
        File.Delete(_files.Unchanged);
        File.Delete(_files.TargetFailed);
        DurableFolder.Sync(_files.Directory);
    }
}
