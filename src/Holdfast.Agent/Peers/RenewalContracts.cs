using System.Text.Json.Serialization;

namespace Holdfast.Agent.Peers;

/// <summary>POST /v1/peer/join/renew. Like a join, it needs no client certificate: the token is the proof.</summary>
/// <param name="CertificateRequest">PKCS #10.</param>
/// <param name="CertificatePem">The certificate to replace.</param>
internal sealed record PeerRenewalRequest(
    string TokenId,
    byte[] TokenSecret,
    string Node,
    byte[] CertificateRequest,
    string CertificatePem
);

/// <summary>What a returning node needs to reach the store. It contains no secret.</summary>
internal sealed record PeerRenewalResponse(
    string AuthorityPem,
    string CertificatePem,
    string? RevocationPem,
    string[] Voters
);

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true
)]
[JsonSerializable(typeof(PeerRenewalRequest))]
[JsonSerializable(typeof(PeerRenewalResponse))]
internal sealed partial class RenewalJson : JsonSerializerContext;
