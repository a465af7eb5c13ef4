namespace Holdfast.Protection.VolumeSnapshots;

/// <summary>
/// Freezes file systems for a backup. A freeze has a time limit, and its owner thaws it even if the backup dies.
/// Every method throws <c>freeze.failed</c> if a file system was thawed before that was requested; all are then thawed.
/// </summary>
public interface IDiskFreezer
{
    /// <summary>Gets the mount points that it can freeze.</summary>
    IReadOnlyList<string> MountPoints { get; }

    /// <summary>Waits for other freezes to end, and begins one. With an empty list, it only keeps others out.</summary>
    Task BeginAsync(IReadOnlyList<string> frozen, CancellationToken cancellationToken);

    /// <summary>Leaves exactly these frozen, within the same time limit. An empty list ends the freeze.</summary>
    Task ChangeAsync(IReadOnlyList<string> frozen, CancellationToken cancellationToken);
}
