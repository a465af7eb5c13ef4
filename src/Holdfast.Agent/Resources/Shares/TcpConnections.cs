using System.Globalization;
using System.Net;
using System.Net.NetworkInformation;
using System.Runtime.InteropServices;
using Holdfast.Configuration;

namespace Holdfast.Agent.Resources.Shares;

/// <summary>TCP connections as the kernel lists them in <c>/proc/net/tcp</c> and <c>/proc/net/tcp6</c>.</summary>
internal static class TcpConnections
{
    /// <summary>Whether a server of this machine accepts connections at an address.</summary>
    public static bool IsListening(IPEndPoint server) =>
        IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners().Any(listener => Plain(listener).Equals(server));

    /// <summary>Reads lines of two end points, <c>BE004D0A:0801 FA004D0A:03FF</c>; what is none is left out.</summary>
    public static IEnumerable<(IPEndPoint Local, IPEndPoint Remote)> Parse(string text)
    {
        foreach (var line in text.Split('\n'))
        {
            if (line.Split(' ') is [var local, var remote] && TryParse(local, out var here) && TryParse(remote, out var there)) yield return (here, there);
        }
    }

    private static bool TryParse(string text, out IPEndPoint point)
    {
        point = null!;
        if (text.Split(':') is not [{ Length: 8 or 32 } address, var port] || !ushort.TryParse(port, NumberStyles.HexNumber, CultureInfo.InvariantCulture, out var number)) return false;

        var words = new uint[address.Length / 8]; // Each as this machine keeps it in memory.
        for (var i = 0; i < words.Length; i++)
        {
            if (!uint.TryParse(address.AsSpan(i * 8, 8), NumberStyles.HexNumber, CultureInfo.InvariantCulture, out words[i])) return false;
        }

        point = Plain(new IPEndPoint(new IPAddress(MemoryMarshal.AsBytes(words.AsSpan())), number));
        return true;
    }

    /// <summary>A socket for both versions of IP shows those of version 4 as of version 6.</summary>
    private static IPEndPoint Plain(IPEndPoint point) => point.Address.IsIPv4MappedToIPv6 ? new(point.Address.MapToIPv4(), point.Port) : point;
}
