using System.Text.Json;
using Holdfast.Management.People.Sso;

namespace Holdfast.Management.Tests.People;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class ClaimSetTests
{
    [Theory]
    [InlineData("""{"groups":"a"}""", "groups", "a")]
    [InlineData("""{"Groups":["a"]}""", "groups", "")]
    [InlineData("""{"realm_access":{"roles":["a",7,null]}}""", "realm_access.roles", "a,7")]
    [InlineData("""{"https://example.org/groups":["a"]}""", "https://example.org/groups", "a")]
    [InlineData("""{"access":{"my.app":{"roles":["a"]},"other":{"roles":["b"]}}}""", "access.my.app.roles", "a")]
    public void A_claim_is_found_by_its_name_or_path(string json, string path, string values) =>
        Assert.Equal(values, string.Join(',', new ClaimSet([JsonElement.Parse(json)]).ValuesOf(path)));

    [Theory]
    [InlineData("""{"_claim_names":{"groups":"src1"}}""", "groups", true)]
    [InlineData("""{"hasgroups":true}""", "groups", true)]
    [InlineData("""{"_claim_names":{"groups":"src1"},"hasgroups":true}""", "roles", false)]
    [InlineData("""{"groups":[]}""", "groups", false)]
    public void An_overage_counts_only_for_the_configured_claim(string json, string path, bool expected) =>
        Assert.Equal(expected, new ClaimSet([JsonElement.Parse(json)]).HasOverage(path));
}
