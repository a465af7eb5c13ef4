using System.Collections.Immutable;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Agent.Resources;

/// <summary>Reads the saved logins of these vaults from the cluster store, by vault.</summary>
public delegate Task<ImmutableSortedDictionary<string, VaultLogin>> FindVaultLogins(
    IEnumerable<string> vaults,
    CancellationToken cancellationToken
);
