using System.Security.Cryptography;
using Holdfast.Agent.Local;
using Holdfast.Agent.Peers;
using Holdfast.Agent.Trust;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Trust;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Agent.Doctor;

/// <summary>How long the certificates are good for, and whether this node's is the one on record.</summary>
internal sealed class CertificateCheck : ICheck
{
    private const string Name = "certificates";
    private static readonly TimeSpan Soon = TimeSpan.FromDays(60);

    /// <summary>Nobody replaces the authority but a person, and every node has to be up for it once.</summary>
    private static readonly TimeSpan SoonForAuthority = ClusterAuthority.ReplacementPeriod;
    private static readonly TimeSpan VerySoon = TimeSpan.FromDays(7);

    /// <inheritdoc/>
    public async Task<IReadOnlyList<Finding>> LookAsync(CheckContext context, CancellationToken cancellationToken)
    {
        if (CertificateExpiry.FindProblem(context.Node) is { } expiry)
            return [context.Problem(Name, expiry.Message, expiry.Hint!)];
        var others = await Task.WhenAll(context.Others.Select(other => OfPeerAsync(context, other, cancellationToken)));
        return [.. Look(context), .. others.OfType<Finding>()];
    }

    /// <summary>A node with an expired certificate cannot report it to the others.</summary>
    private static async Task<Finding?> OfPeerAsync(CheckContext context, NodeRecord other, CancellationToken stop) =>
        await PeerExpiry.FindAsync(other.Address, other.ApiPort, stop) is { } end
            ? context.Problem(Name, $"The certificate of node {other.Name} expired at {Phrases.Instant(end)}.",
                $"To renew it, {CertificateExpiry.TokenAdvice(other.Name.Value)}")
            : null;

    private static IEnumerable<Finding> Look(CheckContext context)
    {
        if (context.Node.Keys is not { } keys) yield break;
        using var own = keys.LoadCertificate();
        var renewal = context.Node.Feed.Trouble is null
            ? $"holdfast node renew-certificate {context.Node.Name}"
            : "It is renewed automatically once this node reaches the cluster store.";
        yield return OfTerm(context, "This node's certificate", own.NotAfter, Soon, renewal);
        yield return OfTerm(context, "The cluster's certificate authority", keys.Authority().NotAfter, SoonForAuthority, "Replace it without downtime: holdfast cluster authority replace");
        if (context.Node.Feed.Current is { View: { Authority: { Value: var trusted } } view } && (trusted is not { Next: null, Former: null } || AuthorityChange.Behind(view).Contains(context.Node.Name)))
            yield return context.Warning(Name, "The certificate authority replacement is unfinished.", "Resume it: holdfast cluster authority replace");
        if (context.Node.Feed.Current is { } state && state.View.Nodes.TryGetValue(context.Node.Name, out var record)
            && !record.Value.IsCertificate(own.GetCertHashString(HashAlgorithmName.SHA256))
            && !record.Value.Serials().Contains(own.SerialNumber)) // A provisional one is about to be renewed.
            yield return context.Problem(Name, "This node's certificate does not match the registered one, so other nodes reject it.", "Evict this node from another node, then join it again.");
    }

    private static Finding OfTerm(CheckContext context, string whose, DateTime until, TimeSpan soon, string todo)
    {
        var left = until.ToUniversalTime() - context.Time.GetUtcNow();
        var figures = $"{whose} is valid until {until.ToUniversalTime():yyyy-MM-dd}";
        return left < VerySoon ? context.Problem(Name, $"{figures}.", todo) : left < soon ? context.Warning(Name, $"{figures}.", todo) : context.Ok(Name, $"{figures}.");
    }
}
