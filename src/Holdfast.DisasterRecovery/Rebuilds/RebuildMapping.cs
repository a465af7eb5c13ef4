using Holdfast.Contracts.Jobs;

namespace Holdfast.DisasterRecovery.Rebuilds;

/// <summary>How the rebuilt cluster's configuration differs from the manifest's. Journals store it.</summary>
/// <param name="Members">The members of the new cluster, sorted by name.</param>
/// <param name="Nodes">The replacement of each former node that has one.</param>
/// <param name="Devices">The new devices, by <c>ROLE/RESOURCE</c>.</param>
/// <param name="Addresses">The replacements of IP addresses.</param>
/// <param name="FormerVault">The location at which the former cluster had the vault.</param>
/// <param name="Vault">How the new nodes open it.</param>
/// <param name="Databases">The <c>restore</c> map of each replicated role that is restored.</param>
internal sealed record RebuildMapping(
    IReadOnlyList<string> Members,
    IReadOnlyDictionary<string, string> Nodes,
    IReadOnlyDictionary<string, string> Devices,
    IReadOnlyDictionary<string, string> Addresses,
    string FormerVault,
    JobVault Vault,
    IReadOnlyDictionary<string, Dictionary<string, string>> Databases,
    bool IsRehearsal
)
{
    /// <summary>Gets the only node of each role whose local data is restored there.</summary>
    public IReadOnlyDictionary<string, string>? Owners { get; init; }

    /// <summary>Gets the new path of each disk's former device.</summary>
    public IReadOnlyDictionary<string, string>? DevicePaths { get; init; }

    /// <summary>Gets whether files get their owners by name.</summary>
    public bool OwnershipByName { get; init; }

    /// <summary>Gets the name of the new cluster.</summary>
    public string? ClusterName { get; init; }

    /// <summary>Maps the name of a policy's item, if it is that of a node, a device or the cluster.</summary>
    public string MapItemName(string kind, string name) =>
        kind switch
        {
            "node" or "machine" => Nodes.GetValueOrDefault(name, name),
            "image" => DevicePaths?.GetValueOrDefault(name) ?? name,
            "cluster" when name != "*" => ClusterName ?? name,
            _ => name,
        };

    /// <summary>Maps node names, and drops those without a replacement.</summary>
    public List<string> MapNodes(IEnumerable<string> names) =>
        [.. names.Select(name => Nodes.GetValueOrDefault(name)).OfType<string>()];

    /// <summary>Maps a list that restricts placement. It never becomes empty, which would allow every node.</summary>
    public List<string> MapOwners(IReadOnlyCollection<string> names) =>
        MapNodes(names) is var mapped && mapped.Count == 0 && names.Count > 0 ? [Members[0]] : mapped;

    public bool IsFormerVault(string? location) => location?.TrimEnd('/') == FormerVault.TrimEnd('/');

    /// <summary>Whether a vault is neither the one that is read nor the one that it replaces.</summary>
    public bool IsOtherVault(string location) =>
        !IsFormerVault(location) && location.TrimEnd('/') != Vault.Location.TrimEnd('/');
}
