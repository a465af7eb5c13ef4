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
    private const long SlackBytes = 16 << 10;

    private readonly string _path = Path.Join(root, "prune-reserve");
    private volatile bool _isReleased;

    public void Ensure()
    {
        // With less, it might take the space that a running prune has just released.
        if (!_isReleased)
            Create((bytes, free) => free > 2 * bytes ? bytes : 0);
    }

    /// <summary>Takes back what is left of a released reserve. A forget into the trash frees no other space.</summary>
    public void Renew()
    {
        if (_isReleased)
            Create((bytes, free) => Math.Min(bytes, free - SlackBytes));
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

    /// <param name="choose">Gets the usual size and the free space, and returns the size to take.</param>
    private void Create(Func<long, long, long> choose)
    {
        try
        {
            var disk = new DriveInfo(root);
            var free = disk.AvailableFreeSpace;
            if (free > NearlyFullBytes || File.Exists(_path))
                return;
            if (choose(Math.Min(MaxBytes, disk.TotalSize / 32), free) is > 0 and var bytes)
                File.OpenHandle(_path, FileMode.CreateNew, FileAccess.Write, preallocationSize: bytes).Dispose();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // The next write reports a fault of the disk.
        }
    }
}
