using Holdfast.Agent.Resources.Addresses;
using Holdfast.Cluster;

namespace Holdfast.Agent.Membership;

/// <summary>The virtual address of the management service, as it is given to <c>cluster create</c>. A wrong one would only show when the role does not start, in a cluster that is there by then.</summary>
internal static class ManagementAddress
{
    private const string Code = "management.address";

    /// <summary>Requires an address that this machine could take over from another one.</summary>
    /// <exception cref="HoldfastException">Code <c>management.address</c>.</exception>
    public static void Require(string address) => Require(address, InterfaceTable.Read());

    /// <inheritdoc cref="Require(string)"/>
    internal static void Require(string address, IReadOnlyList<InterfaceState> interfaces)
    {
        if (!IpPrefix.TryParse(address, out var prefix))
            throw Refused($"The management address '{address}' must be an IP address with a prefix length.", "For example: 10.0.0.10/24.");
        if (InterfaceTable.FindHolder(prefix.Address, interfaces) is { } holder)
            throw Refused($"{prefix.Address} is already assigned to this machine's {holder.Name}. The management service needs its own virtual address.", "Choose an unused address in the same subnet, or omit --management-address: every node also serves the console.");
        if (InterfaceTable.FindFor(prefix, null, interfaces) is null)
            throw Refused($"No interface of this machine has an address in the subnet of {prefix}, so the management service could not start here.", $"This machine has {string.Join(", ", interfaces.Where(nic => !nic.IsLoopback).SelectMany(nic => nic.Addresses).Where(own => !own.IsIPv6LinkLocal))}.");
    }

    private static HoldfastException Refused(string message, string hint) => new(ErrorKind.Invalid, Code, message, hint);
}
