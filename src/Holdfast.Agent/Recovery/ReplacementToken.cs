using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Holdfast.Agent.Trust;
using Holdfast.Cluster.Planning;
using Holdfast.Contracts.DisasterRecovery;

namespace Holdfast.Agent.Recovery;

/// <summary>
/// Join tokens for a store that does not exist yet, so that all nodes of a site can boot at once (ADR 92). A token is
/// valid only after <c>cluster recover --replacements</c> has registered it.
/// </summary>
public static class ReplacementToken
{
    /// <summary>Gets how long a restored node may take to join.</summary>
    public static TimeSpan Lifetime { get; } = TimeSpan.FromDays(7);

    /// <summary>The same arguments give the same token, so a resumed recovery stores no secret.</summary>
    /// <param name="seed">The voter that creates the store.</param>
    /// <param name="purpose">Text that identifies the recovery and the joining node.</param>
    public static string Derive(ClusterKeys keys, ClusterView configuration, LayoutNode seed, string purpose)
    {
        using var first = X509Certificate2.CreateFromPem(keys.Authorities);
        var authority = configuration.Authority?.Value.Present.Fingerprint ?? ClusterAuthority.FingerprintOf(first);
        var entropy = HMACSHA256.HashData(keys.ClusterKey, Encoding.UTF8.GetBytes($"replacement token {purpose}"));
        return JoinToken.From(entropy, authority, seed.Address, seed.ApiPort).ToString();
    }
}
