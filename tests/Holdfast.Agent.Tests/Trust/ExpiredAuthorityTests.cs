using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Holdfast.Agent.Local;
using Holdfast.Agent.Trust;
using Holdfast.Cluster.Trust;
using Holdfast.Store;

namespace Holdfast.Agent.Tests.Trust;

[Tier(Tier.Quick), Area(Area.Membership)]
public sealed class ExpiredAuthorityTests
{
    private static readonly DateTimeOffset Now = TimeProvider.System.GetUtcNow();
    private static readonly ClusterAuthority Expired = ClusterAuthority.Create("shop", Now.AddYears(-11));

    [Fact]
    public void Voters_that_extend_it_separately_trust_each_other_and_keep_their_serial_numbers()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=a", key, HashAlgorithmName.SHA256).CreateSigningRequest();
        using var old = Expired.Sign(request, new("a"), "10.0.0.1", Now.AddYears(-11));
        var (onA, onB) = (Expired.Extend(Now), Expired.Extend(Now));

        using var provisional = onA.SignProvisional(old, Now);

        Assert.True(AuthorityTrust.IsGood(provisional, [onB.Certificate]));
        Assert.False(AuthorityTrust.IsGood(provisional, [Expired.Certificate]));
        Assert.False(AuthorityTrust.IsGood(old, [onB.Certificate]));
        Assert.Equal(old.SerialNumber, provisional.SerialNumber);
        Assert.True(provisional.MatchesHostname("10.0.0.1"));
    }

    [Fact]
    public void The_record_takes_only_the_first_extension_of_its_own_expired_authority()
    {
        var record = new AuthorityRecord { Present = Expired.Described };
        var first = Expired.Extend(Now);

        var extended = AuthorityExtension.Apply(record, [first.Certificate], Now);

        Assert.Equal(first.Described, extended?.Present);
        Assert.Null(AuthorityExtension.Apply(extended!, [Expired.Extend(Now.AddDays(1)).Certificate], Now));
        Assert.Null(AuthorityExtension.Apply(record, [Expired.Certificate], Now));
        Assert.Null(AuthorityExtension.Apply(record, [ClusterAuthority.Create("shop", Now).Certificate], Now));
    }

    [Fact]
    public void An_expired_authority_can_still_revoke() =>
        Assert.Equal(["0A"], Expired.Revoke(null, ["0A"], Now).Serials);

    [Theory]
    [InlineData("Etcd", true, -1, 1, "node c expired", "'holdfast node renew-certificate c --offline'")]
    [InlineData("Etcd", false, -1, 1, "node c expired", "'holdfast doctor' on the voters (10.0.0.1)")]
    [InlineData("Etcd", true, -1, -1, "authority expired", "'holdfast node renew-certificate c --token TOKEN'")]
    [InlineData("Postgres", false, -1, 1, "node c expired", "'holdfast node renew-certificate c' on c")]
    [InlineData("Postgres", false, 1, -1, "authority expired", "'holdfast cluster authority replace'")]
    public void The_advice_fits_the_node(
        string store,
        bool voter,
        int nodeDays,
        int caDays,
        string cause,
        string advice
    )
    {
        var identity = new NodeIdentity
        {
            ClusterId = "1",
            ClusterName = "shop",
            Node = "c",
            Address = "10.0.0.3",
            Store = Enum.Parse<StoreKind>(store),
            Voter = voter,
            Voters = ["10.0.0.1"],
            Profile = "lan",
        };

        var problem = CertificateExpiry.FindProblem(
            identity,
            [new("node", Now.AddDays(nodeDays)), new("authority", Now.AddDays(caDays))],
            Now
        );

        Assert.Contains(cause, problem?.Message, StringComparison.Ordinal);
        Assert.Contains(advice, problem?.Hint, StringComparison.Ordinal);
        Assert.Null(CertificateExpiry.FindProblem(identity, [new("door", Now.AddDays(-1))], Now));
    }
}
