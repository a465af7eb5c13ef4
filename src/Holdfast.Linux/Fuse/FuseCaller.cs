using System.Globalization;
using Holdfast.Linux.Native;

namespace Holdfast.Linux.Fuse;

/// <summary>Waits as a disk does: programs do not expect EINTR from a file, so only a fatal signal ends it.</summary>
public static class FuseCaller
{
    private const ulong KillSignalBit = 1 << (9 - 1);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>Waits for work that continues if the caller is killed or the mount ends.</summary>
    public static async Task WaitAsync(Task work, FuseRequest request, TimeProvider time)
    {
        await work.WaitAsync(request.Interrupted).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        // The kernel interrupts a request only once, so a SIGKILL that follows a handled SIGTERM is not announced.
        while (!work.IsCompleted)
        {
            request.Stopping.ThrowIfCancellationRequested();
            if (IsKilled(request.Process))
                throw new FuseException(Errno.Interrupted);
            await Task.WhenAny(work, Task.Delay(PollInterval, time, request.Stopping));
        }

        await work;
    }

    /// <summary>Tells whether a thread got a fatal signal, which the kernel turns into a pending SIGKILL.</summary>
    public static bool IsKilled(uint thread)
    {
        try
        {
            return File.ReadLines($"/proc/{thread}/status")
                .Any(line =>
                    line.Split('\t') is ["SigPnd:" or "ShdPnd:", var mask]
                    && (ulong.Parse(mask, NumberStyles.HexNumber, CultureInfo.InvariantCulture) & KillSignalBit) != 0
                );
        }
        catch (IOException)
        {
            return false; // The caller is outside this PID namespace.
        }
    }
}
