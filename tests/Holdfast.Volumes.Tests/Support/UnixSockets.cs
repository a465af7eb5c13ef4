using System.Net.Sockets;
using Holdfast.Volumes.Transport;

namespace Holdfast.Volumes.Tests.Support;

internal static class UnixSockets
{
    /// <summary>Accepts connections until the result is disposed.</summary>
    public static Socket Listen(string path, Action<Stream> accept)
    {
        var listener = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        listener.Bind(new UnixDomainSocketEndPoint(path));
        listener.Listen();
        _ = Task.Run(async () =>
        {
            while (true)
                accept(new SocketStream(await listener.AcceptAsync()));
        });
        return listener;
    }

    public static (Stream Client, Stream Server) Pair(string path)
    {
        using var listener = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        listener.Bind(new UnixDomainSocketEndPoint(path));
        listener.Listen();
        var client = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        client.Connect(new UnixDomainSocketEndPoint(path));
        return (new SocketStream(client), new SocketStream(listener.Accept()));
    }
}
