using System.Collections.Immutable;
using Holdfast.Contracts.Alerts;
using Holdfast.Contracts.Keys;
using Holdfast.Contracts.Nodes;
using Holdfast.Management.Compliance;

namespace Holdfast.Management.Alerts.Sources;

/// <summary>When certificates run out: source <c>certificates/NODE</c>, one for each node. What a node told last still counts while it is away, for its certificates run out all the same.</summary>
public static class CertificateSignals
{
    /// <summary>How the names of these sources begin.</summary>
    public const string Prefix = "certificates/";

    /// <summary>The source of the console certificate, which is the same on every node.</summary>
    public const string ConsoleSource = "console-certificate";

    /// <summary>The site's own console certificate, if the cluster has one.</summary>
    public static ImmutableArray<AlertSignal> OfConsole(ConsoleCertificateInfo? certificate, DateTimeOffset now) =>
        certificate is null ? [] : [Signal("", new("console", certificate.Expires), now)];

    /// <summary>All certificates on a node. Rules compare the time that is left; here is none too long to be said.</summary>
    /// <param name="withAuthority">Whether the cluster's authority, which is the same on every node, is told by this one.</param>
    public static ImmutableArray<AlertSignal> Of(string node, IEnumerable<CertificateInfo> certificates, bool withAuthority, DateTimeOffset now) =>
        [.. certificates.Where(certificate => withAuthority || certificate.Kind != "authority").Select(certificate => Signal(node, certificate, now))];

    private static AlertSignal Signal(string node, CertificateInfo certificate, DateTimeOffset now)
    {
        var (what, because, hint) = certificate.Kind switch
        {
            "authority" => ("The cluster's CA certificate", "All node certificates depend on it, and it is not renewed automatically.", "Replace it without downtime: holdfast cluster authority replace"),
            "console" => ("The cluster's console certificate", "It was issued outside the cluster and is not renewed automatically.", "Replace it with 'holdfast cluster certificate set'. No restart is needed."),
            "door" => ($"The console certificate of node {node}", "It was installed manually as door.pem and is not renewed automatically.", $"Replace door.pem on {node}. No restart is needed."),
            _ => ($"The certificate of node {node}", certificate.Trouble is { } trouble ? $"Automatic renewal failed: {trouble.TrimEnd('.')}." : "It was not renewed. A node that holds its lease renews its certificate when a third of the lifetime remains.",
                $"Start {node} and run 'holdfast node renew-certificate {node}'. If that fails, run 'holdfast doctor' on the node."),
        };
        var (left, isShared) = (certificate.Expires - now, certificate.Kind is "authority" or "console");
        if (certificate.Kind is "authority" or "node" && left <= TimeSpan.Zero)
            hint = $"Run 'holdfast doctor' as root on {node}, which names the command that renews it.";
        return new AlertSignal
        {
            Trigger = AlertTrigger.CertificateExpiring, Subject = isShared ? $"certificate:{certificate.Kind}" : $"certificate:{node}/{certificate.Kind}",
            Related = isShared ? ["cluster"] : [$"node:{node}"], Value = left.TotalSeconds,
            Sentence = left > TimeSpan.Zero ? $"{what} expires in {Words.Span(left)}, at {Words.Time(certificate.Expires)}." : $"{what} expired at {Words.Time(certificate.Expires)}.", Because = because, Hint = hint,
        };
    }
}
