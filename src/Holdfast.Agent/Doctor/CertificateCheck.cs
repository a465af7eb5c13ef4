using System.Security.Cryptography;
using Holdfast.Cluster.Trust;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Agent.Doctor;

/// <summary>How long the certificates are good for, and whether this node's is the one on record.</summary>
internal sealed class CertificateCheck : ICheck
{
    private const string Name = "certificates";
    private static readonly TimeSpan Soon = TimeSpan.FromDays(60);

    /// <summary>Nobody replaces the authority but a person, and every node has to be up for it once.</summary>
    private static readonly TimeSpan SoonForAuthority = TimeSpan.FromDays(180);
    private static readonly TimeSpan VerySoon = TimeSpan.FromDays(7);

    /// <inheritdoc/>
    public Task<IReadOnlyList<Finding>> LookAsync(CheckContext context, CancellationToken cancellationToken) => Task.FromResult<IReadOnlyList<Finding>>([.. Look(context)]);

    private static IEnumerable<Finding> Look(CheckContext context)
    {
        if (context.Node.Keys is not { } keys) yield break;
        using var own = keys.LoadCertificate();
        yield return OfTerm(context, "This node's certificate", own.NotAfter, Soon, $"holdfast node renew-certificate {context.Node.Name}");
        yield return OfTerm(context, "The cluster's certificate authority", keys.Authority().NotAfter, SoonForAuthority, "Replace it without downtime: holdfast cluster authority replace");
        if (context.Node.Feed.Current is { View: { Authority: { Value: var trusted } } view } && (trusted is not { Next: null, Former: null } || AuthorityChange.Behind(view).Contains(context.Node.Name)))
            yield return context.Warning(Name, "The certificate authority replacement is unfinished.", "Resume it: holdfast cluster authority replace");
        if (context.Node.Feed.Current is { } state && state.View.Nodes.TryGetValue(context.Node.Name, out var record) && !record.Value.IsCertificate(own.GetCertHashString(HashAlgorithmName.SHA256)))
            yield return context.Problem(Name, "This node's certificate does not match the registered one, so other nodes reject it.", "Evict this node from another node, then join it again.");
    }

    private static Finding OfTerm(CheckContext context, string whose, DateTime until, TimeSpan soon, string todo)
    {
        var left = until.ToUniversalTime() - context.Time.GetUtcNow();
        var figures = $"{whose} is valid until {until.ToUniversalTime():yyyy-MM-dd}";
        return left < VerySoon ? context.Problem(Name, $"{figures}.", todo) : left < soon ? context.Warning(Name, $"{figures}.", todo) : context.Ok(Name, $"{figures}.");
    }
}
