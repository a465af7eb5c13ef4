using Holdfast.Linux.Files;

namespace Holdfast.Vault.Backends;

/// <summary>
/// Sets space aside when a vault's disk is nearly full, because a prune must write a lock and index files before it can
/// delete anything. Other programs ignore the file.
/// </summary>
internal sealed class SpaceReserve(string root)
{
    private const long NearlyFullBytes = 1L << 30;
    private const long MaxBytes = 64 << 20;

    private readonly string _path = Path.Join(root, "prune-reserve");
    private volatile bool _isReleased;

    public void Ensure()
    {
        try
        {
            var disk = new DriveInfo(root);
            var free = disk.AvailableFreeSpace;
            if (free > NearlyFullBytes || _isReleased || File.Exists(_path))
                return;

            // With less, it might take the space that a running prune has just released.
            var bytes = Math.Min(MaxBytes, disk.TotalSize / 32);
            if (free > 2 * bytes)
                File.OpenHandle(_path, FileMode.CreateNew, FileAccess.Write, preallocationSize: bytes).Dispose();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // The write that follows reports a fault of the disk.
        }
    }

    public bool Release()
    {
        _isReleased = true;
        try
        {
            return DurableFolder.TryRemove(_path);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}
