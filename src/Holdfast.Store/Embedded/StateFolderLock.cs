using System.Text;
using Holdfast.Cluster;
using Holdfast.Linux.Files;
using Holdfast.Linux.Native;
using Microsoft.Win32.SafeHandles;

namespace Holdfast.Store.Embedded;

/// <summary>
/// Holds a state folder for one process (leases rule 19). The kernel lets go of it when the process ends, however it ends.
/// </summary>
internal sealed class StateFolderLock : IDisposable
{
    private const int ReadWriteCreateCloseOnExec = 0x80042;

    private readonly SafeFileHandle _file;

    private StateFolderLock(SafeFileHandle file) => _file = file;

    /// <summary>Takes the lock or says who has it.</summary>
    /// <exception cref="HoldfastException"><c>store.locked</c>.</exception>
    public static StateFolderLock Take(string folder)
    {
        var path = Path.Combine(folder, "store.lock");

        // Opened by hand: .NET would take a lock of its own on the file, which a setting can also turn off.
        var fd = LibC.open(path, ReadWriteCreateCloseOnExec, 0x180); // rw-------
        if (fd < 0)
        {
            throw Errno.Failure($"Cannot open {path}");
        }

        var file = new SafeFileHandle(fd, ownsHandle: true);
        try
        {
            if (!AdvisoryLock.TryAcquire(file, path))
            {
                throw new HoldfastException(ErrorKind.Conflict, "store.locked", $"The state directory {folder} is in use by {Holder(file)}.", "Stop that process, or use a different state directory.");
            }

            RandomAccess.SetLength(file, 0);
            RandomAccess.Write(file, Encoding.ASCII.GetBytes($"{Environment.ProcessId}\n"), 0);
            return new StateFolderLock(file);
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }

    public void Dispose() => _file.Dispose();

    private static string Holder(SafeFileHandle file)
    {
        Span<byte> text = stackalloc byte[16];
        var pid = Encoding.ASCII.GetString(text[..RandomAccess.Read(file, text, 0)]).Trim();
        return pid.Length > 0 ? $"process {pid}" : "another process";
    }
}
