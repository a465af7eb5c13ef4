using System.Net.Sockets;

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
                accept(new NetworkStream(await listener.AcceptAsync(), ownsSocket: true));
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
        return (new NetworkStream(client, ownsSocket: true), new NetworkStream(listener.Accept(), ownsSocket: true));
    }
}
