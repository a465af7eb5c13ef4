using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Holdfast.Agent.Hosting;

/// <summary>Small files that are replaced as one, and stay replaced.</summary>
internal static partial class DurableFile
{
    private const int ReadOnlyFolderCloseOnExec = 0x10000 | 0x80000; // O_DIRECTORY | O_CLOEXEC

    /// <summary>
    /// Replaces a file, so that a crash leaves the old one or the new one; when this returns, a loss of power leaves the new one too. Others are told then what this node has: were the old one back
    /// after that, they would count on what is not so.
    /// </summary>
    /// <param name="path">The file; <c>.new</c> beside it is used on the way.</param>
    /// <param name="content">All that it holds.</param>
    /// <param name="mode">Who may read and write it.</param>
    /// <exception cref="IOException">It could not be written, or not be made durable.</exception>
    public static void Write(string path, ReadOnlySpan<byte> content, UnixFileMode mode)
    {
        var next = path + ".new";
        using (var stream = new FileStream(next, new FileStreamOptions { Mode = FileMode.Create, Access = FileAccess.Write, UnixCreateMode = mode }))
        {
            stream.Write(content);
            stream.Flush(flushToDisk: true);
        }

        File.Move(next, path, overwrite: true);
        SyncFolder(Path.GetDirectoryName(Path.GetFullPath(path))!);
    }

    private static void SyncFolder(string folder)
    {
        var descriptor = open(folder, ReadOnlyFolderCloseOnExec);
        using var handle = new SafeFileHandle(descriptor, ownsHandle: true);
        if (descriptor < 0 || fsync(descriptor) != 0) throw new IOException($"Cannot fsync directory {folder}: {Marshal.GetLastPInvokeErrorMessage()}", Marshal.GetLastPInvokeError());
    }

    [LibraryImport("libc", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)] private static partial int open(string path, int flags);

    [LibraryImport("libc", SetLastError = true)] private static partial int fsync(int descriptor);
}
