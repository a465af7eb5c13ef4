using System.Globalization;
using System.Net;
using System.Runtime.InteropServices;
using Holdfast.Linux.Native;

namespace Holdfast.Linux.Network;

/// <summary>Finds the account at the other end of a TCP connection within this network namespace.</summary>
public static class LoopbackPeer
{
    // The kernel lists the table in pieces, and can skip a row while other connections close.
    private const int Attempts = 3;

    private static readonly string[] Tables = ["/proc/net/tcp", "/proc/net/tcp6"];

    /// <summary>Whether the client's socket belongs to root or to this process's account.</summary>
    public static bool IsRootOrSelf(IPEndPoint client, IPEndPoint server) =>
        Enumerable
            .Range(0, Attempts)
            .Select(_ => FindOwner(Tables.Where(File.Exists).SelectMany(File.ReadLines), client, server))
            .FirstOrDefault(owner => owner is not null)
            is { } user
        && (user == 0 || user == LibC.geteuid());

    /// <summary>Reads the rows of <c>/proc/net/tcp</c>. A closed socket has no inode, and shows as root's.</summary>
    public static uint? FindOwner(IEnumerable<string> rows, IPEndPoint client, IPEndPoint server)
    {
        var port = $":{client.Port:X4} ";
        foreach (var row in rows.Where(row => row.Contains(port, StringComparison.Ordinal)))
        {
            var fields = row.Split(' ', StringSplitOptions.RemoveEmptyEntries);
            if (fields[9] != "0" && Matches(fields[1], client) && Matches(fields[2], server))
                return uint.Parse(fields[7], CultureInfo.InvariantCulture);
        }

        return null;
    }

    private static bool Matches(string field, IPEndPoint endpoint)
    {
        var parts = field.Split(':');
        uint[] words = [.. parts[0].Chunk(8).Select(word => Hexadecimal(word))];
        var address = new IPAddress(MemoryMarshal.AsBytes(words.AsSpan()));
        return Hexadecimal(parts[1]) == endpoint.Port && address.MapToIPv6().Equals(endpoint.Address.MapToIPv6());
    }

    private static uint Hexadecimal(ReadOnlySpan<char> text) =>
        uint.Parse(text, NumberStyles.HexNumber, CultureInfo.InvariantCulture);
}
