using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Holdfast.Agent.Membership;
using Holdfast.Agent.Trust;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Tests.Membership;

[Tier(Tier.Quick), Area(Area.Membership)]
public sealed class RenewalRulesTests
{
    private static readonly DateTimeOffset Now = new(2026, 3, 1, 12, 0, 0, TimeSpan.Zero);
    private static readonly NodeName C = new("c");
    private static readonly ClusterAuthority Authority = ClusterAuthority.Create("shop", Now.AddYears(-6));
    private static readonly JoinToken Token = JoinToken.Create(Authority.Fingerprint, "10.0.0.1", 7443);
    private static readonly TokenRecord Fresh = Token.ToRecord(Now.AddHours(1));
    private static readonly byte[] Request = CreateRequest();
    private static readonly byte[] Key = ClusterAuthority.KeyOf(Request);
    private static readonly byte[] OtherKey = ClusterAuthority.KeyOf(CreateRequest());
    private static readonly X509Certificate2 Expired = Authority.Sign(Request, C, "10.0.0.3", Now.AddYears(-6));

    private static readonly NodeRecord Known = new()
    {
        Name = C,
        Kind = NodeKind.Member,
        Voter = true,
        Address = "10.0.0.3",
        ApiPort = 7443,
        Intent = NodeIntent.Active,
        CertificateFingerprint = ClusterAuthority.FingerprintOf(Expired),
        CertificateSerial = Expired.SerialNumber,
        PublicKey = Convert.ToBase64String(Key),
    };

    [Fact]
    public void An_expired_certificate_without_a_token_is_refused()
    {
        Refused("token.unknown", () => Use(null, Key, Now));
        Refused("token.unknown", () => RenewalRules.UseToken(C, Fresh, [1], Key, Known, [], Now));
    }

    [Fact]
    public void A_token_serves_one_node_and_only_until_it_expires()
    {
        var used = Use(Fresh, Key, Now);

        Assert.Equal("c", used.UsedBy);
        Assert.Same(used, Use(used, Key, Now));
        Refused("token.used", () => Use(used, OtherKey, Now));
        Refused("token.expired", () => Use(used, Key, Now.AddHours(2)));
    }

    [Fact]
    public void The_registered_certificate_and_its_provisional_copy_may_be_renewed()
    {
        using var provisional = Authority.SignProvisional(Expired, Now);

        Assert.Same(Known, RenewalRules.RequireRegistered(C, Known, Expired, Key));
        Assert.Same(Known, RenewalRules.RequireRegistered(C, Known, provisional, Key));
        Assert.Equal(C, RenewalRules.RequireRegistered(C, Known with { PublicKey = null }, Expired, Key).Name);
    }

    [Fact]
    public void An_evicted_node_and_a_superseded_certificate_are_refused()
    {
        NodeRecord?[] records =
        [
            null,
            Known with
            {
                Intent = NodeIntent.Evicted,
            },
            Known with
            {
                CertificateFingerprint = "AB",
                CertificateSerial = "CD",
            },
        ];

        Assert.All(records, record =>
            Refused("certificate.revoked", () => RenewalRules.RequireRegistered(C, record, Expired, Key))
        );
    }

    [Fact]
    public void A_certificate_without_its_key_is_refused()
    {
        using var provisional = Authority.SignProvisional(Expired, Now);

        Refused("certificate.other-key", () => RenewalRules.RequireRegistered(C, Known, Expired, OtherKey));
        Refused("certificate.other-key", () => RenewalRules.RequireRegistered(C, Known, provisional, OtherKey));
    }

    private static TokenRecord Use(TokenRecord? token, byte[] key, DateTimeOffset now) =>
        RenewalRules.UseToken(C, token, Token.Secret, key, Known, [], now);

    private static void Refused(string code, Func<object> act) =>
        Assert.Equal(code, Assert.Throws<HoldfastException>(act).Code);

    private static byte[] CreateRequest()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        return new CertificateRequest("CN=c", key, HashAlgorithmName.SHA256).CreateSigningRequest();
    }
}
