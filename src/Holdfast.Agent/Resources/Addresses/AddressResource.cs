using Holdfast.Configuration;
using Holdfast.Leash.Protocol;

namespace Holdfast.Agent.Resources.Addresses;

/// <summary>An address on an interface of this node, kept there by the leash and announced to the neighbours.</summary>
internal sealed class AddressResource(ResourceContext context, string tag, Func<IReadOnlyList<InterfaceState>> readInterfaces) : IResource
{
    private readonly IpPrefix _prefix = AddressResourceType.PrefixOf(context.Resource);

    public TimeSpan? CheckInterval => TimeSpan.FromSeconds(1);

    public async Task<bool> TryAdoptAsync(HeldUnit held, CancellationToken cancellationToken) => context.Started(held, tag) && await CheckAsync(cancellationToken) is null;

    public async Task OnlineAsync(CancellationToken cancellationToken)
    {
        var interfaces = readInterfaces();
        if (FindDownLink(interfaces) is not null)
        {
            // Nothing runs yet, so there is no reason to stay when another node has a link.
            await LinkOutage.WaitAsync(context, () => FindDownLink(interfaces = readInterfaces()), TimeSpan.Zero, cancellationToken);
        }

        var nic = InterfaceTable.FindFor(_prefix, context.Resource.Text("interface"), interfaces)
            ?? throw ResourceFailure.Of("interface-missing", context.Resource.Text("interface") is { } name
                ? $"Node {context.Node} has no interface '{name}' for {_prefix}."
                : $"No interface of node {context.Node} has an address in the subnet of {_prefix}.", "Set 'interface', or remove this node from possible-owners.");
        if (!nic.IsUp) throw ResourceFailure.Of("interface-down", $"Interface {nic.Name} of node {context.Node} is down.");
        if (InterfaceTable.FindHolder(_prefix.Address, interfaces) is { } present)
            throw ResourceFailure.Of("address-in-use", $"{_prefix.Address} is already on interface {present.Name} of this node and is not managed by a role.", $"Remove it: ip address del {_prefix} dev {present.Name}");

        var listen = context.Resource.Duration("duplicate-check", AddressResourceType.DefaultDuplicateCheck);
        // In a handover the address was the cluster's own until this moment, and the kernel of the node that had it was asked whether it is gone.
        if (!context.HandedOver && await DuplicateAddressProbe.AskAsync(_prefix, nic, listen) is { } stranger)
            throw ResourceFailure.Of("address-in-use", $"{_prefix.Address} is in use on the network of {nic.Name} by {stranger}.", "Remove the address from that machine, or change the role's address.");

        await context.Leash.AddAddressAsync(new AddressRequest(context.Unit, context.Warrant, nic.Name, nic.AsSecondary(_prefix).ToString(), tag), cancellationToken)
            .AsEffectOf("address-failed", $"{_prefix} could not be added to {nic.Name}");
    }

    public Task OfflineAsync(CancellationToken cancellationToken) =>
        context.Leash.RemoveAddressAsync(context.Unit, cancellationToken).AsEffectOf("stop-failed", $"{_prefix} could not be removed");

    public async Task<string?> CheckAsync(CancellationToken cancellationToken)
    {
        if (FindProblem() is null) return null;
        if (await LinkOutage.WaitAsync(context, FindProblem, LinkOutage.Grace, cancellationToken) is { } problem) return problem;

        await context.Leash.AnnounceAsync(cancellationToken); // Neighbours may have given up on the address meanwhile.
        return null;
    }

    // An ifdown also removes the address; the leash adds it again.
    private string? FindProblem() =>
        InterfaceTable.FindHolder(_prefix.Address, readInterfaces()) is not { } nic ? $"{_prefix} is no longer on any interface"
        : !nic.IsUp ? $"interface {nic.Name} is down"
        : null;

    private string? FindDownLink(IReadOnlyList<InterfaceState> interfaces) =>
        InterfaceTable.FindFor(_prefix, context.Resource.Text("interface"), interfaces) is { IsUp: false } nic ? $"interface {nic.Name} is down" : null;
}
