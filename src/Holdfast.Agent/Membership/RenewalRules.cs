using System.Security.Cryptography.X509Certificates;
using Holdfast.Agent.Trust;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Membership;

/// <summary>Decides whether a node may replace a certificate that has expired (ADR 177).</summary>
internal static class RenewalRules
{
    /// <summary>Returns the token's record after this use. A node may repeat it until the token expires.</summary>
    /// <param name="key">The key of the certificate request, which its signature proved to be the caller's.</param>
    /// <param name="retired">The fingerprints of the certificate authorities that were replaced.</param>
    /// <exception cref="HoldfastException">Codes <c>token.*</c>.</exception>
    public static TokenRecord UseToken(
        NodeName node,
        TokenRecord? token,
        byte[] secret,
        byte[] key,
        NodeRecord? known,
        IEnumerable<string> retired,
        DateTimeOffset now
    )
    {
        // First as if it were unused: the token that the node joined with years ago is no fresh authority.
        var used = TokenUse.By(
            node,
            token is null ? null : token with { UsedBy = null },
            secret,
            key,
            null,
            retired,
            now
        );
        return token!.UsedBy is null ? used : TokenUse.By(node, token, secret, key, known, retired, now);
    }

    /// <summary>Returns the node's record if it still lists this certificate, or a provisional copy of it.</summary>
    /// <param name="key">The key that the caller has proved to own.</param>
    /// <exception cref="HoldfastException">Codes <c>certificate.revoked</c>, <c>certificate.other-key</c>.</exception>
    public static NodeRecord RequireRegistered(NodeName node, NodeRecord? known, X509Certificate2 expired, byte[] key)
    {
        if (known is not { Intent: not NodeIntent.Evicted })
            throw Revoked(node);
        var isListed = known.IsCertificate(ClusterAuthority.FingerprintOf(expired));
        var isOwner = isListed
            ? expired.PublicKey.ExportSubjectPublicKeyInfo().SequenceEqual(key)
            : known.PublicKey == Convert.ToBase64String(key);
        if (!isOwner)
            throw new HoldfastException(
                ErrorKind.Forbidden,
                "certificate.other-key",
                $"This machine does not have the key of node {node}.",
                "Use a token of this machine's own cluster. If another machine has taken its name, move this "
                    + "machine's state directory aside and join it under a new name."
            );
        return isListed || known.Serials().Contains(expired.SerialNumber) ? known : throw Revoked(node);
    }

    public static HoldfastException Revoked(NodeName node) =>
        new(
            ErrorKind.Forbidden,
            "certificate.revoked",
            $"The certificate of node {node} cannot be renewed: it is revoked or unknown to the cluster.",
            $"If 'holdfast node list' on another node still shows {node}, evict it there. Then move this machine's "
                + "state directory aside and join it again."
        );
}
