using System.Net;
using System.Net.NetworkInformation;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;

namespace Holdfast.Agent.Resources.Addresses;

/// <summary>A host that shows whether a node is connected to the network of a floating address.</summary>
/// <param name="Name">An IP address or <c>gateway</c>, as it was declared.</param>
/// <param name="Subnet">The floating address, for <c>gateway</c>.</param>
/// <param name="Interface">Its interface, if one is declared.</param>
internal sealed record PingTarget(string Name, IpPrefix? Subnet = null, string? Interface = null)
{
    public const int SinceFormat = 3;

    private const string Gateway = "gateway";
    private const int MostTargets = 8;
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);

    public static PropertyRule Rule { get; } =
        new(
            PingResults.Key,
            PropertyShape.List,
            Required: false,
            $"Up to {MostTargets} IP addresses, or gateway, that every possible owner pings. The role moves when another node reaches more of them. The default is none.",
            InPlace: true
        );

    public static IEnumerable<PingTarget> Of(RoleSpec role) => role.Resources.SelectMany(Of).Distinct();

    public static IEnumerable<PingTarget> Of(ResourceSpec resource) =>
        from name in resource.Type == AddressResourceType.TypeName ? resource.List(Rule.Name) : []
        select name == Gateway
            ? new PingTarget(name, AddressResourceType.PrefixOf(resource), resource.Text("interface"))
            : new PingTarget(name);

    public static IEnumerable<string> Validate(RoleSpec role, ResourceSpec resource)
    {
        var names = resource.List(Rule.Name);
        if (resource.Properties.ContainsKey(Rule.Name) && names.Length is 0 or > MostTargets)
            yield return $"must list 1 to {MostTargets} targets.";
        foreach (var name in names.Where(name => name != Gateway))
        {
            if (!IpPrefix.TryParse($"{name}/1", out var host))
                yield return $"'{name}' is not an IP address or gateway. Host names are not allowed, because the check must not depend on DNS.";
            else if (IPAddress.IsLoopback(host.Address) || role.Resources.Any(own => IsAddress(own, host.Address)))
                yield return $"{name} always answers on the role's owner; name a host that its clients depend on, such as their router.";
        }
    }

    /// <summary>Returns the address to ping; null if this node has no such gateway.</summary>
    public IPAddress? Resolve()
    {
        if (Subnet is null)
            return IPAddress.Parse(Name);
        var nic = InterfaceTable.FindFor(Subnet, Interface, InterfaceTable.Read());
        return NetworkInterface
            .GetAllNetworkInterfaces()
            .Where(candidate => candidate.Name == nic?.Name)
            .SelectMany(candidate => candidate.GetIPProperties().GatewayAddresses, (_, gateway) => gateway.Address)
            .FirstOrDefault(address =>
                address.AddressFamily == Subnet.Address.AddressFamily
                && address.GetAddressBytes().Any(part => part != 0)
            );
    }

    /// <summary>Sends one echo request and waits up to a second for the reply.</summary>
    public async Task<bool> PingAsync(CancellationToken cancellationToken)
    {
        try
        {
            using var ping = new Ping();
            return Resolve() is { } address
                && (await ping.SendPingAsync(address, Timeout, cancellationToken: cancellationToken)).Status
                    == IPStatus.Success;
        }
        catch (Exception error) when (error is PingException or NetworkInformationException)
        {
            return false; // Such as a missing route.
        }
    }

    private static bool IsAddress(ResourceSpec resource, IPAddress address) =>
        resource.Type == AddressResourceType.TypeName
        && IpPrefix.TryParse(resource.Text("address") ?? "", out var prefix)
        && prefix.Address.Equals(address);
}
