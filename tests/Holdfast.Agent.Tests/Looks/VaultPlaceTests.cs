using Holdfast.Contracts.Nodes;

namespace Holdfast.Agent.Tests.Looks;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class VaultPlaceTests
{
    [Theory]
    [InlineData("rest:https://anna:s%40cret@host:8000/a/", "rest:https://host:8000/a/", "anna", "s@cret")]
    [InlineData("rest:http://anna:größe:2@host", "rest:http://host", "anna", "größe:2")]
    [InlineData("rest:http://anna@host/a", "rest:http://anna@host/a", null, null)]
    [InlineData("rest:http://host/a:b@c/", "rest:http://host/a:b@c/", null, null)]
    [InlineData("s3:https://host/bucket", "s3:https://host/bucket", null, null)]
    [InlineData("/srv/a:b@c", "/srv/a:b@c", null, null)]
    public void A_login_is_taken_out_of_an_address_and_nothing_else_is(string text, string place, string? user, string? password)
    {
        var (found, login) = VaultPlace.Split(text);

        Assert.Equal((place, user, password), (found, login?.User, login?.Password));
    }

    [Fact]
    public void The_vaults_of_a_command_are_found_however_they_are_written() =>
        Assert.Equal(["rest:http://a/", "s3:b/c"], VaultPlace.AmongArguments(["vault", "copy", "--from-vault=rest:http://a/", "--vault", "s3:b/c", "--password-file", "/etc/key", "--vault", "/srv/vault"]));

    [Fact]
    public void A_login_stands_for_the_variables_of_its_vault_alone_and_is_not_printed()
    {
        var logins = new Dictionary<string, VaultLogin> { ["s3:a/b"] = new("id", "hidden", "north") };
        static string? Machine(string name) => $"machine's {name}";

        var (own, other) = (VaultLogin.EnvironmentOf(logins, "s3:a/b", Machine), VaultLogin.EnvironmentOf(logins, "s3:a/c", Machine));

        Assert.Equal(("id", "hidden", null, "north", "machine's HOLDFAST_CACERT"), (own("AWS_ACCESS_KEY_ID"), own("AWS_SECRET_ACCESS_KEY"), own("AWS_SESSION_TOKEN"), own("AWS_DEFAULT_REGION"), own("HOLDFAST_CACERT")));
        Assert.Equal("machine's AWS_ACCESS_KEY_ID", other("AWS_ACCESS_KEY_ID"));
        Assert.DoesNotContain("hidden", $"{logins["s3:a/b"]}", StringComparison.Ordinal);
    }
}
