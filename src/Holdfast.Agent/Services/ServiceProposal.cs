using System.Net;
using Holdfast.Agent.Peers;
using Holdfast.Cluster.Nodes;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Agent.Services;

/// <summary>Combines what the nodes report about a service into a proposal for its role. Pure.</summary>
internal static class ServiceProposal
{
    public static ServiceInspection Of(IReadOnlyList<(string Node, PeerService Service)> nodes)
    {
        var unit = nodes[0].Service.Unit;
        var listeners = nodes
            .Select(node => node.Service.Listeners.Select(IPEndPoint.Parse).ToList())
            .Where(sockets => sockets.Count > 0)
            .ToList();

        // Only a loopback target is valid on every node. MariaDB also blocks other hosts that connect without a login.
        var targets = listeners.Select(sockets => sockets.Select(OverLoopback).OfType<IPEndPoint>().ToList()).ToList();
        var probe = targets
            .SelectMany(own => own)
            .Where(target => targets.All(own => own.Contains(target)))
            .MinBy(target => (target.Port, target.AddressFamily));

        List<string> notes = [];
        if (listeners.Find(sockets => !sockets.Any(IsWildcard)) is { } bound)
            notes.Add(
                $"{unit} listens only on {string.Join(", ", bound)}. Clients cannot reach it at any other address, "
                    + "even while the role is online. Configure it on every node to listen on the role's address too."
            );
        var triggers = nodes.SelectMany(node => node.Service.ToDisable.SkipLast(1)).Distinct();
        notes.AddRange(triggers.Select(trigger => $"{trigger} activates {unit}, and is disabled with it."));
        var setups = nodes
            .Where(node => node.Service.Setup is not null)
            .Select(node => (node.Node, node.Service.Setup!));
        if (ServiceDifferences.Describe([.. setups]) is { } differences)
            notes.Add($"{differences} {ServiceDifferences.Hint}");
        if (nodes.Count > 1)
            notes.Add($"The files of {unit} do not move with the role. Keep data that changes on a shared disk.");
        return new(
            unit,
            [.. nodes.Where(node => node.Service.ToDisable.Count > 0).Select(node => node.Node)],
            probe?.ToString(),
            notes
        )
        {
            CommandProbe = nodes
                .Where(node => node.Service.Listeners.Count > 0 || node.Service.CommandProbe is not null)
                .Select(node => node.Service.CommandProbe)
                .OrderBy(passed => passed is not null) // One running node without it is enough to give it up.
                .FirstOrDefault(),
            GatedOn = [.. nodes.Where(node => node.Service.IsGated).Select(node => node.Node)],
        };
    }

    private static bool IsWildcard(IPEndPoint socket) =>
        socket.Address.Equals(IPAddress.Any) || socket.Address.Equals(IPAddress.IPv6Any);

    private static IPEndPoint? OverLoopback(IPEndPoint socket) =>
        socket.Address.Equals(IPAddress.Any) ? new(IPAddress.Loopback, socket.Port)
        : socket.Address.Equals(IPAddress.IPv6Any) ? new(IPAddress.IPv6Loopback, socket.Port)
        : IPAddress.IsLoopback(socket.Address) ? socket
        : null;
}
