using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Holdfast.Contracts.Keys;
using Holdfast.Linux.Files;

namespace Holdfast.Agent.Trust;

/// <summary>Chooses the certificate that this node presents on the console's port (ADR 124).</summary>
/// <param name="keys">Null on a single-node cluster, which has no certificate of its own.</param>
internal sealed class ConsoleCertificates(string trustDirectory, NodeKeys? keys)
{
    public const string DoorSource = "door.pem";

    private volatile Loaded? _loaded;

    /// <summary>Gets this node's copy of the cluster's console certificate, with its chain and key.</summary>
    public string ClusterFile => Path.Combine(trustDirectory, "console.pem");

    public bool HasAny => keys is not null || File.Exists(ClusterFile);

    private bool HasDoorFile => keys is not null && File.Exists(keys.DoorFile);

    /// <summary>Whether a certificate's alternative names include a host name or an IP address.</summary>
    public static bool Covers(X509Certificate2 certificate, string host) =>
        Uri.CheckHostName(host) != UriHostNameType.Unknown
        && certificate.MatchesHostname(host, allowWildcards: true, allowCommonName: false);

    public static SslStreamCertificateContext ContextOf(string pem) => ReloadingCertificate.Parse(pem, pem);

    /// <param name="host">The name that the client asked for, or else the address that it connected to.</param>
    public SslStreamCertificateContext For(string host, Action<string>? warn = null)
    {
        if (HasDoorFile)
            return keys!.DoorCertificate(warn);
        var (site, own) = (LoadClusterFile(), keys?.CurrentCertificate());
        if (site is null || own is null)
            return site ?? own ?? throw new IOException("This node has no TLS certificate.");

        // A client that addresses this node and trusts the cluster's CA would reject the site's certificate.
        return !Covers(site.TargetCertificate, host) && Covers(own.TargetCertificate, host) ? own : site;
    }

    /// <summary>What a client gets that asks for the console's name.</summary>
    public ServedCertificate Describe(string node)
    {
        var source =
            HasDoorFile ? DoorSource
            : File.Exists(ClusterFile) ? "cluster"
            : keys is null ? "none"
            : "node";
        try
        {
            return new(node, source, ClusterAuthority.FingerprintOf(For("").TargetCertificate));
        }
        catch (Exception error) when (error is IOException or CryptographicException or UnauthorizedAccessException)
        {
            return new(node, source);
        }
    }

    private SslStreamCertificateContext? LoadClusterFile()
    {
        try
        {
            // By content, because two writes can have the same modification time.
            if (!File.Exists(ClusterFile))
                return null;
            var pem = File.ReadAllText(ClusterFile);
            return (_loaded is { } known && known.Pem == pem ? known : _loaded = new(pem, ContextOf(pem))).Context;
        }
        catch (FileNotFoundException)
        {
            return null; // It was removed just now.
        }
    }

    private sealed record Loaded(string Pem, SslStreamCertificateContext Context);
}
