using System.Buffers.Text;
using Holdfast.Leash.Native;

namespace Holdfast.Leash.Guarding;

/// <summary>Inspects the PID namespace of a unit without allocating.</summary>
internal static unsafe class PidNamespace
{
    private const ulong SigChld = 1UL << 16;

    /// <summary>Whether every process in the namespace has been sent SIGKILL.</summary>
    /// <remarks>
    /// Killing the init is not enough: it signals the others late in its own exit, and can block before that.
    /// The kernel (zap_pid_ns_processes) makes the init ignore SIGCHLD immediately before it signals them.
    /// A running init never ignores SIGCHLD, because it waits for its child.
    /// </remarks>
    public static bool IsKilled(int initPid, int initFd) =>
        (IgnoredSignals(initPid) & SigChld) != 0 || Libc.HasExited(initFd);

    private static ulong IgnoredSignals(int pid)
    {
        Span<byte> buffer = stackalloc byte[4096];
        var prefix = "/proc/"u8;
        prefix.CopyTo(buffer);
        Utf8Formatter.TryFormat(pid, buffer[prefix.Length..], out var digits);
        "/status\0"u8.CopyTo(buffer[(prefix.Length + digits)..]);

        int length;
        fixed (byte* bytes = buffer)
        {
            var file = Libc.open(bytes, Libc.O_RDONLY | Libc.O_CLOEXEC, 0);
            if (file < 0)
                return 0;
            length = Math.Max(0, (int)Libc.read(file, bytes, buffer.Length));
            Libc.close(file);
        }

        var label = "\nSigIgn:\t"u8;
        var start = buffer[..length].IndexOf(label);
        return start >= 0 && Utf8Parser.TryParse(buffer[(start + label.Length)..length], out ulong mask, out _, 'x')
            ? mask
            : 0;
    }
}
