using Holdfast.Agent.Resources.Postgres;

namespace Holdfast.Agent.Tests.Resources.Postgres;

[Tier(Tier.Quick), Area(Area.Postgres)]
public sealed class PasswordMatchTests
{
    [Fact]
    public void A_verifier_matches_only_its_own_password()
    {
        Assert.True(ScramVerifier.Matches(ScramVerifier.Of("sealed"), "sealed"));
        Assert.All(
            [ScramVerifier.Of("rotated"), "", "md5abc", "SCRAM-SHA-256$0:AA==$a:b", "SCRAM-SHA-256$4096:?$a:b"],
            verifier => Assert.False(ScramVerifier.Matches(verifier, "sealed"))
        );
    }
}
