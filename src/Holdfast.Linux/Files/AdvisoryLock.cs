using System.Runtime.InteropServices;
using Holdfast.Linux.Native;
using Microsoft.Win32.SafeHandles;

namespace Holdfast.Linux.Files;

/// <summary>Advisory locks (<c>flock</c>). The kernel releases a lock when its handle is closed.</summary>
/// <remarks>
/// Only a conflict with another holder counts as "locked". Every other error is an <see cref="IOException"/> whose
/// <see cref="Exception.HResult"/> is the error number.
/// </remarks>
public static class AdvisoryLock
{
    private const int Shared = 1;
    private const int Exclusive = 2;
    private const int WithoutWaiting = 4;
    private const int Unlock = 8;
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>Opens and locks a directory. Returns null if another holder has it.</summary>
    public static SafeFileHandle? TryAcquireDirectory(string path, bool shared = false)
    {
        var directory = OpenDirectory(path);
        var isAcquired = false;
        try
        {
            isAcquired = TryAcquire(directory, path, shared);
            return isAcquired ? directory : null;
        }
        finally
        {
            if (!isAcquired)
                directory.Dispose();
        }
    }

    /// <summary>Opens a directory and waits for its exclusive lock.</summary>
    /// <param name="onWait">Called once, if another holder has it.</param>
    public static async Task<SafeFileHandle> AcquireDirectoryAsync(
        string path,
        Action? onWait,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        for (var notify = onWait; ; notify = null)
        {
            if (TryAcquireDirectory(path) is { } directory)
                return directory;
            notify?.Invoke();
            await Task.Delay(PollInterval, time, cancellationToken);
        }
    }

    /// <summary>Returns false if another holder has the lock.</summary>
    /// <param name="name">Names the file in an error.</param>
    public static bool TryAcquire(SafeHandle file, string name, bool shared = false)
    {
        if (LibC.flock(file, (shared ? Shared : Exclusive) | WithoutWaiting) == 0)
            return true;
        return Marshal.GetLastPInvokeError() == Errno.WouldBlock ? false : throw LastError($"Cannot lock {name}");
    }

    /// <summary>Releases a lock at once. After a close alone, a child between fork and exec may still hold it.</summary>
    public static void Release(SafeHandle file) => _ = LibC.flock(file, Unlock);

    private static SafeFileHandle OpenDirectory(string path) =>
        LibC.open(path, LibC.Directory | LibC.CloseOnExec) is >= 0 and var descriptor
            ? new(descriptor, ownsHandle: true)
            : throw LastError($"Cannot open {path}");

    private static IOException LastError(string action) =>
        new($"{action}: {Marshal.GetLastPInvokeErrorMessage()}", Marshal.GetLastPInvokeError());
}
