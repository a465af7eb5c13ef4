using System.Globalization;
using System.Runtime.InteropServices;
using System.Text;
using Holdfast.Linux.Native;
using Microsoft.Win32.SafeHandles;

namespace Holdfast.Agent.Resources.Drbd;

/// <summary>Follows the kernel's messages.</summary>
internal sealed class KernelLog : IDisposable
{
    private const int Overrun = 32; // EPIPE
    private const int RecordBytes = 8192;

    private readonly SafeFileHandle _file;

    private KernelLog(SafeFileHandle file, long position) => (_file, Position) = (file, position);

    /// <summary>Gets the sequence number of the last message that was read.</summary>
    public long Position { get; private set; }

    /// <param name="position">Where an earlier reader was. The default skips all present messages.</param>
    public static KernelLog? TryOpen(long? position = null)
    {
        var descriptor = LibC.open("/dev/kmsg", LibC.NonBlocking | LibC.CloseOnExec);
        if (descriptor < 0)
            return null;
        var log = new KernelLog(new(descriptor, ownsHandle: true), position ?? -1);
        while (position is null && log.ReadNext() is not null) { }
        return log;
    }

    /// <summary>Whether a message after <see cref="Position"/> contains a text.</summary>
    public bool HasReported(string text)
    {
        while (ReadNext() is { } message)
        {
            if (message.Contains(text, StringComparison.Ordinal))
                return true;
        }

        return false;
    }

    public void Dispose() => _file.Dispose();

    private unsafe string? ReadNext()
    {
        var buffer = stackalloc byte[RecordBytes];
        while (true)
        {
            var length = (int)LibC.pread((int)_file.DangerousGetHandle(), buffer, RecordBytes, 0);
            if (length < 0 && Marshal.GetLastPInvokeError() == Overrun)
                continue;
            if (length <= 0)
                return null;

            // A record is PRIORITY,SEQUENCE,TIME,FLAGS;MESSAGE.
            var record = Encoding.UTF8.GetString(buffer, length);
            var sequence = long.Parse(record.Split(',', 3)[1], CultureInfo.InvariantCulture);
            if (sequence <= Position)
                continue;
            Position = sequence;
            return record;
        }
    }
}
