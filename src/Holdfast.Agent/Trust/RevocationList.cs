using System.Formats.Asn1;
using System.Security.Cryptography;

namespace Holdfast.Agent.Trust;

/// <summary>Reads a certificate revocation list (RFC 5280, 5.1) that <see cref="ClusterAuthority"/> wrote.</summary>
internal static class RevocationList
{
    public static List<string> SerialsOf(string pem)
    {
        var der = Convert.FromBase64String(pem[PemEncoding.Find(pem).Base64Data]);
        var list = new AsnReader(der, AsnEncodingRules.DER).ReadSequence().ReadSequence();
        for (var skipped = 0; skipped < 5; skipped++) // The version, the algorithm, the issuer and two times.
            list.ReadEncodedValue();
        List<string> serials = [];
        var entries = list.HasData && list.PeekTag() == Asn1Tag.Sequence ? list.ReadSequence() : null;
        while (entries is { HasData: true })
            serials.Add(Convert.ToHexString(entries.ReadSequence().ReadIntegerBytes().Span));
        return serials;
    }
}
