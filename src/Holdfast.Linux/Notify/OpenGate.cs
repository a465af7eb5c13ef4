using System.ComponentModel;
using System.Runtime.InteropServices;
using Holdfast.Linux.Native;

namespace Holdfast.Linux.Notify;

/// <summary>Holds every open of a file in the added directories until it is answered (FAN_OPEN_PERM).</summary>
/// <remarks>When the gate is disposed or its process dies, the kernel allows all opens and removes the marks.</remarks>
public sealed unsafe class OpenGate : IDisposable
{
    private const uint PreContentClass = 0x8;
    private const uint UnlimitedQueue = 0x10; // A full queue would let opens through.
    private const uint OpenPermission = 0x10000;
    private const uint Allowed = 1;
    private const uint Denied = 2;
    private const uint DeniedAsBusy = Denied | (26 << 24); // ETXTBSY, since Linux 6.14.
    private const int EventLength = 24;
    private const int OpenFilesLimit = 7; // RLIMIT_NOFILE

    /// <exception cref="Win32Exception">No CAP_SYS_ADMIN, or no kernel support.</exception>
    public OpenGate()
    {
        // The kernel opens each file for us. O_NONBLOCK keeps that from waiting for a FIFO's writer or for a lease.
        Descriptor = LibC.fanotify_init(
            PreContentClass | UnlimitedQueue | Fanotify.UnlimitedMarks | Fanotify.CloseOnExecAndNonBlocking,
            LibC.ReadOnly | LibC.NonBlocking | LibC.CloseOnExec
        );
        if (Descriptor < 0)
            throw Errno.Failure("fanotify_init");
    }

    /// <summary>Gets how many descriptors this process may have. The kernel denies opens when they run out.</summary>
    public static long MaxDescriptors
    {
        get
        {
            var limits = stackalloc ulong[2];
            return LibC.getrlimit_pair(OpenFilesLimit, limits) == 0 ? (long)Math.Min(limits[0], int.MaxValue) : 1024;
        }
    }

    /// <summary>Gets the descriptor, which is readable while opens are queued.</summary>
    public int Descriptor { get; private set; }

    /// <summary>Returns why this process cannot use a gate to find writers, or null if it can.</summary>
    public static string? FindProblem()
    {
        if (!OpenedFile.AreLeasesEnabled())
            return "the sysctl fs.leases-enable is off";
        try
        {
            // The kernel checks the event before the descriptor, so this marks nothing.
            using var gate = new OpenGate();
            _ = LibC.fanotify_mark(gate.Descriptor, Fanotify.MarkAdd, OpenPermission, -1, null);
            return Marshal.GetLastPInvokeError() == Errno.InvalidArgument
                ? "the kernel lacks CONFIG_FANOTIFY_ACCESS_PERMISSIONS"
                : null;
        }
        catch (Win32Exception error)
        {
            return error.Message;
        }
    }

    /// <summary>Adds the files directly in a directory.</summary>
    public void Add(int directory)
    {
        if (
            LibC.fanotify_mark(Descriptor, Fanotify.MarkAdd, OpenPermission | Fanotify.EventOnChild, directory, null)
            != 0
        )
            throw Errno.Failure("fanotify_mark");
    }

    /// <summary>Returns the next open, or null. The caller answers it and then disposes it.</summary>
    public OpenedFile? Read()
    {
        var header = stackalloc int[EventLength / sizeof(int)]; // struct fanotify_event_metadata
        return LibC.read(Descriptor, (byte*)header, EventLength) == EventLength && header[4] >= 0
            ? new(header[4], header[5])
            : null;
    }

    public void Allow(OpenedFile file) => Answer(file, Allowed);

    /// <summary>Fails the open with ETXTBSY, or with EPERM before Linux 6.14.</summary>
    public void Deny(OpenedFile file)
    {
        if (!Answer(file, DeniedAsBusy) && Marshal.GetLastPInvokeError() == Errno.InvalidArgument)
            Answer(file, Denied);
    }

    public void Dispose()
    {
        if (Descriptor >= 0)
            _ = LibC.close(Descriptor);
        Descriptor = -1;
    }

    private bool Answer(OpenedFile file, uint answer)
    {
        var response = stackalloc uint[] { (uint)file.Descriptor, answer };
        return LibC.write(Descriptor, (byte*)response, 8) >= 0;
    }
}
