using System.Security.Cryptography;
using Holdfast.Linux.Files;
using Holdfast.Linux.Native;
using Microsoft.Win32.SafeHandles;

namespace Holdfast.Blocks.Devices;

/// <summary>
/// A private directory of temporary files that is deleted on dispose. It is locked while in use, which tells it from
/// one that a killed process left behind.
/// </summary>
internal sealed class ScratchDirectory : IDisposable
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    private readonly SafeFileHandle _handle;

    private ScratchDirectory(string path, SafeFileHandle handle) => (Path, _handle) = (path, handle);

    public string Path { get; }

    /// <summary>Creates it or takes over an abandoned one. Null if it is in use or another account's.</summary>
    public static ScratchDirectory? TryCreate(string path)
    {
        Directory.CreateDirectory(path, OwnerOnly);
        return TryLock(path);
    }

    /// <summary>Creates one with a random suffix, and deletes the abandoned ones with the same prefix.</summary>
    public static ScratchDirectory CreateUnique(string parent, string prefix)
    {
        foreach (var other in Directory.GetDirectories(parent, prefix + "*"))
        {
            try
            {
                TryLock(other)?.Dispose();
            }
            catch (IOException)
            {
                // It cannot be locked, so it may be in use.
            }
        }

        // Another process may take a new directory for an abandoned one before it is locked.
        return TryNext() ?? TryNext() ?? TryNext() ?? throw new IOException("A new directory cannot be locked.");

        ScratchDirectory? TryNext() =>
            TryCreate(System.IO.Path.Join(parent, prefix + RandomNumberGenerator.GetHexString(16, lowercase: true)));
    }

    public void Dispose()
    {
        if (_handle.IsClosed)
            return;
        try
        {
            foreach (var file in Directory.GetFiles(Path))
                File.Delete(file);
            foreach (var left in Directory.GetDirectories(Path, "libguestfs*"))
                Directory.Delete(left, recursive: true);
            Directory.Delete(Path);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // Left for the next run, like the directory of a killed process.
        }

        _handle.Dispose();
    }

    private static ScratchDirectory? TryLock(string path)
    {
        var descriptor = LibC.open(path, LibC.Directory | LibC.NoFollow | LibC.CloseOnExec);
        if (descriptor < 0)
            return null;
        var handle = new SafeFileHandle(descriptor, ownsHandle: true);

        // The owner matters only in a directory like /tmp. NFS and SMB mounts may map it to another account.
        if (
            LibC.statx(handle, "", LibC.AtEmptyPath, LibC.BasicStats, out var status) == 0
            && (status.User == LibC.geteuid() || !IsInSharedDirectory(path))
            && AdvisoryLock.TryAcquire(handle, path)
            && Directory.Exists(path)
        )
            return new(path, handle);

        handle.Dispose();
        return null;
    }

    private static bool IsInSharedDirectory(string path) =>
        File.GetUnixFileMode(System.IO.Path.GetDirectoryName(path)!).HasFlag(UnixFileMode.StickyBit);
}
