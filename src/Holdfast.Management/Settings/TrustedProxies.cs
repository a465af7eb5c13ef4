using System.Net;
using System.Net.Sockets;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Policies;
using Microsoft.AspNetCore.Http;

namespace Holdfast.Management.Settings;

/// <summary>Finds the client of a request that came through declared reverse proxies. See ADR 159.</summary>
internal static class TrustedProxies
{
    public const int SinceFormat = 4;
    private const int MaxEntries = 100;

    public static IEnumerable<PolicyProblem> Validate(IReadOnlyList<string> proxies)
    {
        if (proxies.Count > MaxEntries)
            yield return new("trustedProxies", $"has {proxies.Count} entries; the limit is {MaxEntries}.");
        foreach (var (index, proxy) in proxies.Take(MaxEntries).Index())
        {
            var field = $"trustedProxies[{index}]";
            if (Parse(proxy) is not { } network)
                yield return new(field, $"is '{proxy}'; it must be an IP address or a network such as 10.0.0.0/28.");
            else if (network.PrefixLength == 0)
                yield return new(field, $"is '{proxy}', which would let every client choose its own address.");
        }
    }

    /// <summary>Replaces the address and scheme that the node observed with those from a trusted proxy.</summary>
    public static void Apply(IHeaderDictionary headers, IReadOnlyList<string> proxies)
    {
        if (!IPAddress.TryParse(headers[ManagementRole.AddressHeader].ToString(), out var client) || !IsTrusted(client))
            return;

        // Each proxy appends its peer. Entries to the left of the first untrusted one were written by the client.
        var hops = new Stack<string>(Entries("X-Forwarded-For"));
        while (IsTrusted(client) && hops.TryPop(out var hop) && IPEndPoint.TryParse(hop, out var peer))
            client = peer.Address.IsIPv4MappedToIPv6 ? peer.Address.MapToIPv4() : peer.Address;
        headers[ManagementRole.AddressHeader] = client.ToString();
        if (Entries("X-Forwarded-Proto").Contains("https", StringComparer.OrdinalIgnoreCase))
            headers[ManagementRole.SchemeHeader] = "https";

        bool IsTrusted(IPAddress address) => proxies.Any(proxy => Parse(proxy)?.Contains(address) == true);

        string[] Entries(string name) => headers[name].ToString().Split(',', StringSplitOptions.TrimEntries);
    }

    private static IPNetwork? Parse(string? text)
    {
        var parts = (text ?? "").Split('/');
        if (!IPAddress.TryParse(parts[0], out var address))
            return null;
        var isV4 = address.AddressFamily == AddressFamily.InterNetwork;
        if (isV4 && address.ToString() != parts[0]) // .NET reads "10.1" as 10.0.0.1, and "010" as octal.
            return null;
        if (parts.Length == 1)
            return new IPNetwork(address, isV4 ? 32 : 128);
        return IPNetwork.TryParse(text, out var network) ? network : null;
    }
}
