using System.Net;
using Holdfast.Agent.Resources.Addresses;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;

namespace Holdfast.Agent.Resources.Names;

/// <summary>Where a server resource listens: on its key <c>address</c>, or else on the addresses in depends-on.</summary>
internal static class ListenAddress
{
    public static bool IsAvailable(RoleSpec role, ResourceSpec resource, IPAddress address) =>
        IPAddress.IsLoopback(address)
        || address.Equals(IPAddress.Any)
        || address.Equals(IPAddress.IPv6Any)
        || NetworkNameType.AddressesOf(role, resource).Contains(address)
        || InterfaceTable.FindHolder(address, InterfaceTable.Read()) is not null;

    public static IReadOnlyList<IPAddress> Of(RoleSpec role, ResourceSpec resource) =>
        Parse(resource.Text("address")) is { } address ? [address] : NetworkNameType.AddressesOf(role, resource);

    // IPAddress.TryParse also accepts "3260", and "[::1]:3260" without its port.
    public static IPAddress? Parse(string? text) =>
        IPAddress.TryParse(text, out var address)
        && (text.Contains(':', StringComparison.Ordinal) ? text[0] != '[' : address.ToString() == text)
            ? address
            : null;
}
