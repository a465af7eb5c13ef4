using System.Net.Sockets;
using System.Runtime.InteropServices;
using Holdfast.Linux.Native;

namespace Holdfast.Linux.Network;

/// <summary>Shares an open socket or file with another process (SCM_RIGHTS in unix(7)).</summary>
public static class SocketTransfer
{
    /// <summary>Sends a descriptor over a Unix socket, attached to one space character.</summary>
    /// <returns>False if the receiver has closed its end, or reads nothing.</returns>
    public static unsafe bool TrySend(Socket channel, SafeHandle sent)
    {
        const int SocketLevel = 1;
        const int Rights = 1;
        const int DontWaitAndNoSignal = 0x40 | 0x4000;
        var space = (byte)' ';
        var vector = new LibC.IoVector(&space, 1);

        // struct cmsghdr, whose length has 64 bits, then the descriptor and its padding.
        var control = stackalloc int[] { 20, 0, SocketLevel, Rights, (int)sent.DangerousGetHandle(), 0 };
        var message = new LibC.MessageHeader
        {
            Vectors = &vector,
            VectorCount = 1,
            Control = control,
            ControlLength = 24,
        };
        return LibC.sendmsg((int)channel.Handle, &message, DontWaitAndNoSignal) == 1;
    }
}
