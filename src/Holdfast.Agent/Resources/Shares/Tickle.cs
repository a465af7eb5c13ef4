using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using Holdfast.Configuration;

namespace Holdfast.Agent.Resources.Shares;

/// <summary>
/// A tickle, as CTDB calls it: an acknowledgement of nothing, in the name of a connection that an owner before had. The client answers with where it stands; this
/// node's kernel knows no such connection and says so; and the client connects anew at once. Without it, one whose last request had been received when the
/// power went has nothing to send again, and waits for its own keepalive: a minute with Linux, two hours by TCP's default.
/// </summary>
/// <remarks>A client whose connection lives answers too, to whoever has the address, and nothing comes of it. So it may be sent once too often.</remarks>
internal static class Tickle
{
    private const int HeaderLength = 20;
    private const byte Acknowledgement = 0x10;
    private const ushort Window = 1024;

    /// <summary>Sends it.</summary>
    /// <exception cref="SocketException">The server's address is not on this node, or no way leads to the client.</exception>
    public static void Send(IPEndPoint server, IPEndPoint client)
    {
        using var socket = new Socket(server.AddressFamily, SocketType.Raw, ProtocolType.Tcp);
        socket.Bind(new IPEndPoint(server.Address, 0));
        socket.SendTo(Segment(server, client), new IPEndPoint(client.Address, 0));
    }

    /// <summary>The segment (RFC 9293, section 3.1). Its numbers are 0: outside of the client's window, whose answer tells the right ones.</summary>
    internal static byte[] Segment(IPEndPoint server, IPEndPoint client)
    {
        var segment = new byte[HeaderLength];
        BinaryPrimitives.WriteUInt16BigEndian(segment, (ushort)server.Port);
        BinaryPrimitives.WriteUInt16BigEndian(segment.AsSpan(2), (ushort)client.Port);
        segment[12] = HeaderLength / 4 << 4;
        segment[13] = Acknowledgement;
        BinaryPrimitives.WriteUInt16BigEndian(segment.AsSpan(14), Window);

        // The sum also covers the addresses, the protocol and the length, for both versions of IP.
        var sum = (uint)ProtocolType.Tcp + HeaderLength + Sum(server.Address.GetAddressBytes()) + Sum(client.Address.GetAddressBytes()) + Sum(segment);
        while (sum > ushort.MaxValue) sum = (sum & ushort.MaxValue) + (sum >> 16);
        BinaryPrimitives.WriteUInt16BigEndian(segment.AsSpan(16), (ushort)~sum);
        return segment;
    }

    private static uint Sum(ReadOnlySpan<byte> bytes)
    {
        var sum = 0u;
        for (var i = 0; i < bytes.Length; i += 2) sum += BinaryPrimitives.ReadUInt16BigEndian(bytes[i..]);
        return sum;
    }
}
