using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Policies;

namespace Holdfast.Management.Policies;

/// <summary>One job that a policy came to.</summary>
/// <param name="Name">Its name: the same whenever the same thing goes to the same vault.</param>
/// <param name="Purpose">What it is to the policy: backup, log, copy, prune, check or proof.</param>
/// <param name="Thing">The <see cref="ProtectedThing.JobKey"/> of the thing; null for a check, which is of a vault.</param>
/// <param name="Vault">The vault's name.</param>
/// <param name="Declaration">The declaration (YAML), as <c>holdfast apply</c> takes it.</param>
/// <param name="Role">The role that it declares.</param>
public sealed record PolicyJob(
    string Name, string Purpose, string? Thing, string Vault, string Declaration, RoleSpec Role)
{
    /// <summary>Gets whether it is a check that the policy does not configure, and can share with others.</summary>
    public bool IsDefaultCheck { get; init; }

    /// <summary>Returns its declaration with its digest.</summary>
    public string DeclareWithDigest() =>
        $"{Declaration.TrimEnd('\n')}\n{PolicyJobKeys.Digest}: \"{JobDigest.Of(Role)}\"\n";
}
