using System.Runtime.InteropServices;
using System.Text;
using Holdfast.Linux.Native;
using Microsoft.Win32.SafeHandles;

namespace Holdfast.Agent.Resources.Drbd;

/// <summary>Follows the kernel's messages from the moment it is opened.</summary>
internal sealed class KernelLog(SafeFileHandle file) : IDisposable
{
    private const int SeekEnd = 2;
    private const int Overrun = 32; // EPIPE
    private const int RecordBytes = 8192;

    public static KernelLog? TryOpen()
    {
        var descriptor = LibC.open("/dev/kmsg", LibC.NonBlocking | LibC.CloseOnExec);
        if (descriptor < 0)
            return null;
        var file = new SafeFileHandle(descriptor, ownsHandle: true);
        LibC.lseek(file, 0, SeekEnd);
        return new(file);
    }

    /// <summary>Whether a message since the last call contains a text.</summary>
    public unsafe bool HasReported(string text)
    {
        var buffer = stackalloc byte[RecordBytes];
        while (true)
        {
            var length = (int)LibC.pread((int)file.DangerousGetHandle(), buffer, RecordBytes, 0);
            if (length <= 0 && (length == 0 || Marshal.GetLastPInvokeError() != Overrun))
                return false;
            if (length > 0 && Encoding.UTF8.GetString(buffer, length).Contains(text, StringComparison.Ordinal))
                return true;
        }
    }

    public void Dispose() => file.Dispose();
}
