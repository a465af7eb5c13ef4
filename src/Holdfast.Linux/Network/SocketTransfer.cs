using System.Net.Sockets;
using Holdfast.Linux.Native;

namespace Holdfast.Linux.Network;

/// <summary>Shares an open socket with another process (SCM_RIGHTS in unix(7)).</summary>
public static class SocketTransfer
{
    /// <summary>Sends a socket over a Unix socket, attached to one space character.</summary>
    /// <returns>False if the receiver has closed its end, or reads nothing.</returns>
    public static unsafe bool TrySend(Socket channel, Socket sent)
    {
        const int SocketLevel = 1;
        const int Rights = 1;
        const int DontWaitAndNoSignal = 0x40 | 0x4000;
        var space = (byte)' ';
        var vector = new LibC.IoVector(&space, 1);

        // struct cmsghdr, whose length has 64 bits, then the descriptor and its padding.
        var control = stackalloc int[] { 20, 0, SocketLevel, Rights, (int)sent.Handle, 0 };
        var message = new LibC.MessageHeader
        {
            Vectors = &vector,
            VectorCount = 1,
            Control = control,
            ControlLength = 24,
        };
        return LibC.sendmsg((int)channel.Handle, &message, DontWaitAndNoSignal) == 1;
    }

    /// <summary>Makes a socket non-blocking for every process that shares it.</summary>
    /// <remarks><see cref="Socket.Blocking"/> remembers the mode, and misses a change by another process.</remarks>
    public static void SetNonBlocking(Socket socket)
    {
        const int SetStatusFlags = 4;
        if (LibC.fcntl((int)socket.Handle, SetStatusFlags, LibC.NonBlocking) != 0)
            throw Errno.Failure("fcntl");
    }
}
