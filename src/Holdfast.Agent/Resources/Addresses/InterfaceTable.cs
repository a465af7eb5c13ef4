using System.Net;
using System.Net.NetworkInformation;
using Holdfast.Linux.Native;

namespace Holdfast.Agent.Resources.Addresses;

/// <summary>A network interface as it is now.</summary>
internal sealed record InterfaceState(string Name, int Index, bool IsUp, bool IsLoopback, byte[] HardwareAddress, IReadOnlyList<IPAddress> Addresses)
{
    /// <summary>Gets its IPv4 addresses with their prefix lengths.</summary>
    public IReadOnlyList<IpPrefix> Subnets { get; init; } = [];

    /// <summary>
    /// Returns the prefix to add an address with. An IPv4 address with a longer prefix than the node's own would be the primary one of a
    /// more specific route, and so the source of the node's connections to its neighbours. A /32 adds no route.
    /// </summary>
    public IpPrefix AsSecondary(IpPrefix address) =>
        address.Length < 32 && Subnets.Where(own => own.Length < 32 && own.IsSameSubnet(address.Address)).MaxBy(own => own.Length) is { } subnet && subnet.Length < address.Length
            ? address with { Length = subnet.Length }
            : address;
}

/// <summary>The interfaces of this node, from the kernel. Only looks.</summary>
internal static class InterfaceTable
{
    public static IReadOnlyList<InterfaceState> Read() => [.. NetworkInterface.GetAllNetworkInterfaces().Select(Describe)];

    /// <summary>Finds the interface that an address belongs on: the one named, else the one that has another address in the same subnet.</summary>
    public static InterfaceState? FindFor(IpPrefix prefix, string? name, IReadOnlyList<InterfaceState> interfaces) =>
        name is not null
            ? interfaces.FirstOrDefault(candidate => candidate.Name == name)
            : interfaces.Where(candidate => candidate.Addresses.Any(address => !address.Equals(prefix.Address) && prefix.IsSameSubnet(address)))
                .OrderByDescending(candidate => candidate.IsUp).ThenBy(candidate => candidate.Index).FirstOrDefault();

    /// <summary>Whether the interface that an address belongs on is up. An empty name selects it by subnet.</summary>
    public static bool HasLink(string address, string name) =>
        IpPrefix.TryParse(address, out var prefix) && FindFor(prefix, name.Length > 0 ? name : null, Read()) is { IsUp: true };

    /// <summary>Finds the interface that has the address already.</summary>
    public static InterfaceState? FindHolder(IPAddress address, IReadOnlyList<InterfaceState> interfaces) =>
        interfaces.FirstOrDefault(candidate => candidate.Addresses.Contains(address));

    private static InterfaceState Describe(NetworkInterface nic)
    {
        var properties = nic.GetIPProperties();
        return new InterfaceState(
            nic.Name,
            IndexOf(nic.Name),
            // Unknown is what interfaces say that cannot tell (bridges without ports tell Down, a tunnel tells Unknown).
            nic.OperationalStatus is OperationalStatus.Up or OperationalStatus.Unknown,
            nic.NetworkInterfaceType == NetworkInterfaceType.Loopback,
            nic.GetPhysicalAddress().GetAddressBytes(),
            [.. properties.UnicastAddresses.Select(unicast => WithoutScope(unicast.Address))])
        {
            Subnets = [.. properties.UnicastAddresses.Select(unicast => new IpPrefix(unicast.Address, unicast.PrefixLength)).Where(prefix => !prefix.IsVersion6)],
        };
    }

    private static IPAddress WithoutScope(IPAddress address) => address.IsIPv6LinkLocal ? new IPAddress(address.GetAddressBytes()) : address;

    private static int IndexOf(string name) => (int)LibC.if_nametoindex(name);
}
