using Holdfast.Cluster.Access;
using Holdfast.Linux.Accounts;

namespace Holdfast.Contracts.Users;

/// <summary>The access of those who create API tokens on the command line: accounts, certificates and nodes.</summary>
public static class TokenCreators
{
    /// <summary>The record format from which every token is limited to its owner's access.</summary>
    public const int SinceFormat = 6;

    private const string AccountPrefix = "user ";
    private const string CertificatePrefix = "certificate ";

    /// <summary>Root, the agent's own account and the nodes have access that nobody can take away.</summary>
    public static bool HasFullAccess(string principal) =>
        principal == $"{AccountPrefix}root"
        || principal == AccountPrefix + Environment.UserName
        || principal.StartsWith("node ", StringComparison.Ordinal);

    public static bool DependsOnGrant(string principal) =>
        !HasFullAccess(principal)
        && (
            principal.StartsWith(AccountPrefix, StringComparison.Ordinal)
            || principal.StartsWith(CertificatePrefix, StringComparison.Ordinal)
        );

    /// <summary>The weakest certificate grant that a principal's name stands for, if any.</summary>
    public static AccessGrant? FindCertificate(string principal, AccessRecord access) =>
        access
            .Grants.Where(grant => grant.Subject.StartsWith("certificate:", StringComparison.Ordinal))
            .Where(grant => principal == CertificatePrefix + (grant.Label ?? grant.Subject))
            .MinBy(grant => grant.Level);

    /// <summary>The access that grants give now. An account's groups are those on this machine.</summary>
    public static AccessLevel GrantedLevelOf(string principal, AccessRecord access)
    {
        if (!principal.StartsWith(AccountPrefix, StringComparison.Ordinal))
            return FindCertificate(principal, access)?.Level ?? AccessLevel.None;
        var name = principal[AccountPrefix.Length..];
        var groups = (Account.Find(name)?.Groups ?? []).Select(Account.NameOfGroup).OfType<string>();
        return access.LevelOf([$"user:{name}", .. groups.Select(group => $"group:{group}")]);
    }
}
