using System.Globalization;
using System.Net;
using Holdfast.Linux.Qemu;
using Holdfast.Protection.Machines;

namespace Holdfast.DisasterRecovery.Sites;

/// <summary>A node's physical network card, with the subnets of the bonds, bridges and VLANs on it.</summary>
internal sealed record NodeCard(string Name, string Mac, IReadOnlyList<IPNetwork> Subnets)
{
    public bool Carries(string address) =>
        IPAddress.TryParse(address, out var ip) && Subnets.Any(one => one.Contains(ip));
}

/// <summary>Decides where the network cards of a restored node are connected. Pure.</summary>
internal static class GuestNetwork
{
    /// <summary>The members of a bond share its MAC address. They become one card, because two would form a loop.</summary>
    public static List<NodeCard> CardsOf(MachineDescription machine) =>
        [
            .. from card in machine.Interfaces.Where(card => card.Physical).DistinctBy(card => card.Mac)
            where VmCard.Parse(card.Mac) is not null
            let addresses = machine.Interfaces.Where(one => one.Mac == card.Mac).SelectMany(one => one.Addresses)
            select new NodeCard(card.Name, card.Mac, [.. addresses.SelectMany(SubnetOf)]),
        ];

    /// <summary>Returns the bridge that the user named, or else one with an address in a subnet of the card.</summary>
    public static string? BridgeFor(
        NodeCard card,
        IReadOnlyDictionary<string, string> named,
        IReadOnlyList<MachineInterface> bridges
    ) =>
        named.GetValueOrDefault(card.Name)
        ?? bridges.FirstOrDefault(bridge => bridge.Addresses.Any(one => card.Carries(one.Split('/')[0])))?.Name;

    /// <summary>Returns an address in a subnet that none of the given ones is, counting down from its end.</summary>
    public static IPAddress? FreeAddress(IPNetwork subnet, IReadOnlyCollection<string> taken)
    {
        var bytes = subnet.BaseAddress.GetAddressBytes();
        var hostBits = Math.Min(8, (bytes.Length * 8) - subnet.PrefixLength);
        return Enumerable
            .Range(1, Math.Max(0, (1 << hostBits) - 2))
            .Reverse()
            .Select(host => new IPAddress([.. bytes[..^1], (byte)(bytes[^1] | host)]))
            .FirstOrDefault(address => !taken.Contains($"{address}"));
    }

    // Every card has a link-local address, so that one says nothing about its network.
    private static IEnumerable<IPNetwork> SubnetOf(string text)
    {
        if (
            text.Split('/') is not [var host, var length]
            || !IPAddress.TryParse(host, out var address)
            || address.IsIPv6LinkLocal
        )
            yield break;
        var (bytes, prefix) = (address.GetAddressBytes(), int.Parse(length, CultureInfo.InvariantCulture));
        for (var bit = prefix; bit < bytes.Length * 8; bit++)
            bytes[bit / 8] &= (byte)~(0x80 >> (bit % 8));
        yield return new(new(bytes), prefix);
    }
}
