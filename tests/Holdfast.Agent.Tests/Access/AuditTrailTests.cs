using System.Text;
using Holdfast.Agent.Access;

namespace Holdfast.Agent.Tests.Access;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class AuditTrailTests
{
    [Theory]
    [InlineData("""{"level":"admin","password":"open-sesame"}""", """{"level":"admin","password":"…"}""")]
    [InlineData("""{"vault":"s3:x/y","login":{"user":"anna","password":"open-sesame"}}""", """{"vault":"s3:x/y","login":{"user":"anna","password":"…"}}""")]
    [InlineData("""{"all":[{"Password":"open-sesame"},1,null]}""", """{"all":[{"Password":"…"},1,null]}""")]
    [InlineData("""{"location":"rest:https://anna:open-sesame@host/a/"}""", """{"location":"rest:https://host/a/"}""")]
    [InlineData("""{ "role": "a", "to": null }""", """{ "role": "a", "to": null }""")]
    [InlineData("""{"password":"open-""", "")]
    [InlineData("""{"password":"open-sesame","password":"open-sesame"}""", "")]
    public void A_password_is_in_no_record_wherever_in_a_request_it_was(string body, string recorded) =>
        Assert.Equal(recorded, Encoding.UTF8.GetString(AuditTrail.WithoutPassword(Encoding.UTF8.GetBytes(body))));
}
