using Holdfast.Contracts.Nodes;
using static Holdfast.Contracts.Effects.Effect;

namespace Holdfast.Contracts.Keys;

/// <summary>The operations on the site's own TLS certificate for the console and the REST API.</summary>
public static class ConsoleCertificateApi
{
    private static readonly ApiGroup Group = new(ApiArea.Cluster, ApiServers.All);

    public static Contract<ConsoleCertificateStatus> Get =>
        new(Group, "/console-certificate", "Describes the console certificate. Its private key is never returned.")
        {
            Query = [("nodes", "Set to false to skip asking the nodes which certificate they serve.")],
        };

    public static Contract<SetConsoleCertificateRequest, Done> Set =>
        new(
            Group,
            "PUT /console-certificate",
            Configures,
            [],
            "Validates a console certificate and sets it on all nodes."
        )
        {
            Areas = [ApiArea.Cluster, ApiArea.Settings],
            Query = [("dryRun", "Set to true to validate it without setting it.")],
            HidesBody = true,
        };

    public static Contract<Done> Remove =>
        new(Group, "DELETE /console-certificate", Configures, [], "Removes the console certificate from all nodes.")
        {
            Areas = [ApiArea.Cluster, ApiArea.Settings],
        };
}

/// <param name="Certificate">Null if none is set.</param>
/// <param name="Nodes">The members and witnesses.</param>
public sealed record ConsoleCertificateStatus(
    ConsoleCertificateInfo? Certificate,
    IReadOnlyList<ServedCertificate> Nodes
);

/// <param name="Names">Its DNS names and IP addresses.</param>
/// <param name="Expires">When it or one of its intermediate certificates expires.</param>
/// <param name="Fingerprint">SHA-256, in hex.</param>
public sealed record ConsoleCertificateInfo(
    string Subject,
    string Issuer,
    IReadOnlyList<string> Names,
    DateTimeOffset Expires,
    string Fingerprint
);

/// <param name="Source">
/// <c>cluster</c> for the console certificate, <c>door.pem</c>, <c>node</c> for the node's own certificate,
/// <c>none</c> without TLS, or <c>unknown</c> if the node did not respond.
/// </param>
/// <param name="Fingerprint">Null if there is no certificate or it is unreadable.</param>
public sealed record ServedCertificate(string Node, string Source, string? Fingerprint = null);

/// <param name="Certificate">PEM: the server's certificate, then its intermediates. It may include the key.</param>
/// <param name="PrivateKey">PEM, not encrypted.</param>
/// <param name="Name">The host name or address that users connect to. The default is that of the console.</param>
public sealed record SetConsoleCertificateRequest(string Certificate, string? PrivateKey = null, string? Name = null)
{
    public override string ToString() => nameof(SetConsoleCertificateRequest);
}
