using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Policies;
using Holdfast.Contracts.Vaults;

namespace Holdfast.Management.Vaults;

/// <summary>Document <c>vaults</c>: the vaults by the names that policies and people use.</summary>
internal sealed record VaultsRecord
{
    public const string Document = StoredVaults.Document;

    public ImmutableArray<VaultRecord> Vaults { get; init; } = [];

    /// <summary>Gets the sealed passwords that no vault has any more, but that jobs may still use.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ImmutableArray<RetiredPassword>? Retired { get; init => field = value is { IsEmpty: false } ? value : null; }

    /// <summary>Replaces the vaults, and retires the sealed passwords that they no longer have.</summary>
    public VaultsRecord With(ImmutableArray<VaultRecord> vaults) => new()
    {
        Vaults = vaults,
        Retired = [.. Retired ?? [], .. from old in Vaults
            where SealedPassword.IsReference(old.PasswordFile) && vaults.All(vault => vault.PasswordFile != old.PasswordFile)
            select new RetiredPassword(old.Location, old.PasswordFile)],
    };

    public VaultsRecord Without(RetiredPassword deleted) => this with { Retired = Retired?.Remove(deleted) };
}

internal sealed record RetiredPassword(string Location, string Reference);

/// <summary>A vault.</summary>
/// <param name="Node">The node that is asked about it; null for any.</param>
/// <param name="HasLogin">Whether a login for its server is kept; that itself is a secret of the cluster's store.</param>
internal sealed record VaultRecord(string Name, string Location, string PasswordFile, string? Node, bool HasLogin = false)
{
    /// <summary>Gets whether the password is sealed and nobody has confirmed saving the recovery sheet.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool SheetUnsaved { get; init; }

    public PolicyVault ForPolicies => new(Name, Location, PasswordFile, Node);

    public JobVault ToJobVault() => new(Location, PasswordFile);

    /// <summary>What people set of it, which is what its revision is of: that another vault at the same place was given a login changes nothing that anybody read here.</summary>
    public VaultPut AsSet => new(Location, PasswordFile, Node);
}
