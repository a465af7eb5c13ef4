using Holdfast.Linux.Native;
using Microsoft.Win32.SafeHandles;

namespace Holdfast.Agent.Resources.Drbd;

/// <summary>Fills a device with zeros if it can do that without writing them, as SSDs and thin volumes can.</summary>
internal static class DeviceZeroing
{
    private const long StepBytes = 1L << 30;
    private static readonly TimeSpan Trial = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(5);

    /// <summary>Returns false if the device cannot, or would take too long. Part of it may then be zeroed.</summary>
    public static bool TryZero(string device, long bytes, TimeProvider time, CancellationToken stop)
    {
        var descriptor = LibC.open(device, LibC.WriteOnly | LibC.Exclusive | LibC.CloseOnExec);
        if (descriptor < 0)
            return false;
        using var file = new SafeFileHandle(descriptor, ownsHandle: true);
        var started = time.GetTimestamp();
        for (long done = 0; done < bytes; done += StepBytes)
        {
            stop.ThrowIfCancellationRequested();
            var elapsed = time.GetElapsedTime(started);
            if (done > 0 && elapsed > Trial && elapsed * ((double)bytes / done) > Limit)
                return false;

            // On a block device, a hole is guaranteed to read as zeros. The call fails rather than write them.
            if (LibC.fallocate(file, LibC.PunchHole | LibC.KeepSize, done, Math.Min(StepBytes, bytes - done)) != 0)
                return false;
        }

        RandomAccess.FlushToDisk(file);
        return true;
    }
}
