using System.Text.Json;
using Holdfast.Contracts.Alerts;
using Holdfast.Management.Alerts;

namespace Holdfast.Management.Tests.Alerts;

[Tier(Tier.Integration), Area(Area.Management)]
public sealed class ImplicitTlsTests
{
    [Theory]
    [InlineData(465, MailSecurity.Tls)]
    [InlineData(587, MailSecurity.StartTls)]
    [InlineData(25, MailSecurity.StartTls)]
    public void The_port_selects_the_default_encryption(int port, MailSecurity expected)
    {
        var json =
            $$$"""{"name":"m","mail":{"host":"localhost","port":{{{port}}},"from":"a@b.test","to":["c@b.test"]}}""";

        var channel = JsonSerializer.Deserialize(json, AlertApiJson.Default.AlertChannel)!;

        Assert.Equal(expected, channel.Mail!.Security);
        Assert.Empty(AlertValidator.Validate(channel));
    }

    [Fact]
    public async Task Mail_is_sent_over_implicit_TLS_only_to_a_trusted_server()
    {
        await using var server = await MailServer.StartAsync(isSecure: true, implicitTls: true);
        var sender = new MailSender("lab", TimeProvider.System);
        var channel = new MailChannel
        {
            Host = "localhost",
            Port = server.Port,
            Security = MailSecurity.Tls,
            User = "holdfast",
            PasswordFile = server.PasswordFile,
            From = "holdfast@example.org",
            To = ["ops@example.org"],
        };

        var untrusted = await Assert.ThrowsAsync<AlertDeliveryException>(() =>
            sender.SendAsync(channel, Deliveries.Some("first"), default)
        );
        await sender.SendAsync(channel with { CaFile = server.CertificateFile }, Deliveries.Some("second"), default);

        Assert.Contains("certificate", untrusted.Reason, StringComparison.Ordinal);
        var mail = await server.NextAsync();
        Assert.True(mail.GetProperty("user").GetBoolean());
        Assert.Contains("critical: second", mail.GetProperty("content").GetString(), StringComparison.Ordinal);
    }
}
