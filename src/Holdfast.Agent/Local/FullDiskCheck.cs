namespace Holdfast.Agent.Local;

/// <summary>Tells whether a directory's file system is full.</summary>
internal sealed class FullDiskCheck(string directory)
{
    // File systems refuse writes a little before they report no free block.
    private const long LeastFreeBytes = 1 << 20;

    private Task _look = Task.CompletedTask;
    private volatile bool _isFull;

    /// <summary>Returns the result of the last look, and starts the next. It never waits for the disk.</summary>
    public bool Poll()
    {
        if (_look.IsCompleted)
            _look = Task.Run(() => _isFull = IsFull(directory));
        return _isFull;
    }

    /// <summary>Looks now, and so may block. False if the free space is unknown.</summary>
    public static bool IsFull(string directory)
    {
        try
        {
            return new DriveInfo(directory) is { AvailableFreeSpace: < LeastFreeBytes, TotalSize: > 0 };
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}
