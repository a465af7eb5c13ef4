using Holdfast.Agent.Trust;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Agent.Local;

/// <summary>Reports that this node's certificate or its CA has expired, with the command that resolves it.</summary>
internal static class CertificateExpiry
{
    public const string Code = "certificate.expired";

    /// <summary>Returns null while both are valid by the system clock, which is the one that TLS uses.</summary>
    public static HoldfastException? FindProblem(LocalNode local) =>
        FindProblem(local.Identity, NodeCertificates.Of(local.Keys, null), TimeProvider.System.GetUtcNow());

    /// <summary>Returns the problem only if it keeps this node from the store, which is so with etcd.</summary>
    public static HoldfastException? FindStoreProblem(LocalNode local) =>
        local.Identity.Store == StoreKind.Etcd ? FindProblem(local) : null;

    public static HoldfastException? FindProblem(
        NodeIdentity identity,
        IReadOnlyList<CertificateInfo> certificates,
        DateTimeOffset now
    )
    {
        var authority = Expired("authority");
        if ((authority ?? Expired("node")) is not { } expired)
            return null;
        var subject = authority is null
            ? $"The certificate of node {identity.Node}"
            : "The cluster's certificate authority";
        return new(
            ErrorKind.Unavailable,
            Code,
            $"{subject} expired at {Phrases.Instant(expired.Expires)}, so other nodes reject this one.",
            $"{Advise(identity, authority is not null)} If this node's clock is wrong, correct the clock instead."
        );

        CertificateInfo? Expired(string kind) =>
            certificates.FirstOrDefault(one => one.Kind == kind && one.Expires < now);
    }

    /// <summary>How a node gets a new certificate from a cluster that has quorum.</summary>
    public static string TokenAdvice(string node) =>
        "create a join token with 'holdfast cluster token' on a node that is up, then run "
        + $"'holdfast node renew-certificate {node} --token TOKEN' as root on {node}.";

    private static string Advise(NodeIdentity identity, bool isAuthority)
    {
        // A shared database accepts its password, whatever the certificates are.
        if (identity.Store != StoreKind.Etcd)
            return isAuthority
                ? "Run 'holdfast cluster authority replace'."
                : $"Run 'holdfast node renew-certificate {identity.Node}' on {identity.Node}.";
        var withoutQuorum = identity.Voter
            ? $"run 'holdfast node renew-certificate {identity.Node} --offline'."
            : $"first run 'holdfast doctor' on the voters ({string.Join(", ", identity.Voters)}).";
        return $"If the other nodes have quorum, {TokenAdvice(identity.Node)} If they have none, {withoutQuorum}";
    }
}
