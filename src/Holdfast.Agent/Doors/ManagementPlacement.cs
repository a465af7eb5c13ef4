using Holdfast.Agent.Declarations;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Agent.Doors;

/// <summary>Declares the management role and finds its owner.</summary>
internal static class ManagementPlacement
{
    private static RoleName Name => ManagementRole.Name;

    /// <summary>The role as <c>cluster create</c> makes it.</summary>
    /// <param name="address">The virtual address with its prefix length, such as 10.0.0.10/24; null for none.</param>
    /// <exception cref="HoldfastException">Code <c>declaration.invalid</c>.</exception>
    internal static RoleSpec Declared(string? address)
    {
        var declared = DeclarationReader.Read($"""
            roles:
              {Name}:
                resources:
            {(address is null ? "" : $"      address: {{ type: ip-address, address: '{address.Replace("'", "", StringComparison.Ordinal)}' }}")}
                  service: {"{"} type: management{(address is null ? "" : ", depends-on: [address]")} {"}"}
            """, "the management role", null);
        declared.ThrowIfInvalid();
        return declared.Roles.Single();
    }

    /// <summary>Where the service is.</summary>
    internal static ManagementPlace Where(ClusterView? view, NodeName self) =>
        view is null ? new ManagementPlace.Nowhere("This node has not loaded the cluster state yet.")
        : !view.Roles.ContainsKey(Name)
            ? new ManagementPlace.Nowhere("This cluster has no role 'management'.", ManagementRole.AddHint)
        : view.Placements.TryGetValue(Name, out var failed) && failed.Value.Phase == PlacementPhase.Failed ? new ManagementPlace.Nowhere($"The management service has failed: {failed.Value.History.FirstOrDefault()?.Because.Sentence ?? "it exceeded its failover limit."}")
        : !view.Placements.TryGetValue(Name, out var placement) || placement.Value.IsFree || placement.Value.Owner is not { } owner ? new ManagementPlace.Nowhere("The management service currently has no owner.")
        : owner == self ? new ManagementPlace.Here()
        : view.Nodes.TryGetValue(owner, out var node) ? new ManagementPlace.There(node.Value) : new ManagementPlace.Nowhere($"Node {owner}, which owned the management service, is no longer in the cluster.");
}

/// <summary>Where the management service is, as a node sees it.</summary>
internal abstract record ManagementPlace
{
    private ManagementPlace()
    {
    }

    /// <summary>On this node.</summary>
    public sealed record Here : ManagementPlace;

    /// <summary>On another.</summary>
    public sealed record There(NodeRecord Node) : ManagementPlace;

    /// <summary>Nobody owns it now.</summary>
    /// <param name="Reason">Why, one sentence.</param>
    /// <param name="Hint">What to do, if waiting does not help.</param>
    public sealed record Nowhere(string Reason, string? Hint = null) : ManagementPlace;
}
