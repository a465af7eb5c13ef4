using Holdfast.Blocks.State;

namespace Holdfast.Blocks.Overlays;

/// <summary>Reports when the file system of a disk is nearly full or full, and when it has space again.</summary>
internal sealed class SpaceWatch(int disk, ProblemLog problems)
{
    private const string FullCode = "overlay.full";
    private const string LowCode = "overlay.space-low";
    private const long FreeBytesToRecover = 4 << 20;
    private const int LowPercent = 10;

    private volatile bool _isFull;
    private bool _isLow;

    public void ReportFull(string path)
    {
        problems.Report(
            new(
                ErrorKind.Unavailable,
                FullCode,
                $"The file system of {path} is full, so disk {disk} cannot be written.",
                "Free some space there."
            )
        );
        _isFull = true;
    }

    /// <param name="growth">How much more space the disk can still take.</param>
    public void Poll(string path, long growth)
    {
        if (Measure(path) is not var (free, total))
            return;

        // A successful write proves nothing: one to an allocated cluster needs no space.
        if (_isFull && free >= FreeBytesToRecover)
        {
            _isFull = false;
            problems.Resolve(FullCode);
        }

        // Another disk of the recovery may have closed the problem, so it is reported each time.
        var isLow = free < growth && free < total / 100 * LowPercent;
        if (isLow)
            problems.Report(
                new(
                    ErrorKind.Unavailable,
                    LowCode,
                    $"The file system of {path} has less than {LowPercent} % free, and disk {disk} can fill it.",
                    "Free some space there, or move the disk to other storage."
                )
            );
        else if (_isLow)
            problems.Resolve(LowCode);
        _isLow = isLow;
    }

    private static (long Free, long Total)? Measure(string path)
    {
        try
        {
            var drive = new DriveInfo(path);
            return (drive.AvailableFreeSpace, drive.TotalSize);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}
