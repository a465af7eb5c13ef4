using System.Collections.Immutable;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Policies;
using Holdfast.Contracts.Vaults;

namespace Holdfast.Management.Vaults;

/// <summary>Document <c>vaults</c>: the vaults by the names that policies and people use.</summary>
internal sealed record VaultsRecord
{
    public const string Document = "vaults";

    public ImmutableArray<VaultRecord> Vaults { get; init; } = [];
}

/// <summary>A vault.</summary>
/// <param name="Node">The node that is asked about it; null for any.</param>
/// <param name="HasLogin">Whether a login for its server is kept; that itself is a secret of the cluster's store.</param>
internal sealed record VaultRecord(string Name, string Location, string PasswordFile, string? Node, bool HasLogin = false)
{
    public PolicyVault ForPolicies => new(Name, Location, PasswordFile);

    public JobVault ToJobVault() => new(Location, PasswordFile);

    /// <summary>What people set of it, which is what its revision is of: that another vault at the same place was given a login changes nothing that anybody read here.</summary>
    public VaultPut AsSet => new(Location, PasswordFile, Node);
}
