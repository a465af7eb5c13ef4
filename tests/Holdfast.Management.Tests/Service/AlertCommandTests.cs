using System.Net;
using System.Text.Json;
using Holdfast.Management.Api;
using Holdfast.Management.Tests.Alerts;

namespace Holdfast.Management.Tests.Service;

[Collection(DevCollection.Name)]
[Tier(Tier.Integration), Area(Area.Management)]
public sealed class AlertCommandTests(DevService dev)
{
    [Fact]
    public async Task A_mail_password_is_stored_encrypted_and_sent_only_to_its_server()
    {
        await using var server = await MailServer.StartAsync(isSecure: true);
        using var agent = dev.OnSocket("agent.sock");
        await AlertAsync(
            $"channel add mail --smtp localhost --port {server.Port} --ca-file {server.CertificateFile} "
                + "--from a@example.org --to b@example.org --user holdfast --ask-secret",
            input: "pass word\n"
        );
        string? secretId;
        try
        {
            await AlertAsync("channel set mail --to c@example.org");
            Assert.Contains("channel.secret-needed", await AlertAsync("channel set mail --smtp 127.0.0.1", 2));
            await AlertAsync("channel test mail");

            var mail = await server.NextAsync();
            Assert.True(mail.GetProperty("user").GetBoolean());
            var listed = await AlertAsync("channel list --json");
            Assert.DoesNotContain("pass word", listed);
            Assert.DoesNotContain("pass word", await agent.GetStringAsync("v1/management/documents"));
            Assert.Null(await dev.FileWithAsync("pass word"));
            secretId = JsonElement
                .Parse(listed)
                .EnumerateArray()
                .Single(each => each.Text("name") == "mail")
                .Text("secretId");
            var other = new
            {
                name = "other",
                secretId,
                webhook = new { url = "http://127.0.0.1:9/" },
            };
            Assert.Equal(
                (HttpStatusCode.BadRequest, "channel.secret-needed"),
                await dev.Admin.RefusedAsync(HttpMethod.Put, "channels/other", other)
            );
        }
        finally
        {
            await AlertAsync("channel remove mail");
        }

        Assert.Equal("""{"value":null}""", await agent.GetStringAsync($"v1/management/secrets/channel-{secretId}"));
    }

    [Fact]
    [Slow]
    public async Task An_alert_is_listed_shown_acknowledged_and_muted()
    {
        await AlertAsync($"channel add refusing --command /bin/false --user {Environment.UserName}");
        await AlertAsync("rule set patient --trigger channel-failing --for 1h");
        try
        {
            Assert.Contains(
                "channel.changed",
                await AlertAsync("channel add refusing --command /bin/true --user root", 4)
            );
            Assert.Contains("--port does not apply", await AlertAsync("channel set refusing --port 25", 2));
            Assert.Contains("exited with code 1", await AlertAsync("channel test refusing", 4));
            var page = await dev.Admin.WaitForAsync("alerts?subject=channel:refusing", found =>
                found.GetProperty("items").GetArrayLength() > 0
            );
            var id = page.GetProperty("items")[0].Text("id")!;

            Assert.Contains(id, await AlertAsync("list --rule channel-failing"));
            Assert.Equal("No alerts.\n", await AlertAsync("list --rule patient")); // Its delay has not passed.
            await AlertAsync($"ack {id} --comment known");
            Assert.Matches("State: +acknowledged(?s:.*)Comment: +known", await AlertAsync($"show {id}"));
            Assert.DoesNotContain(id, await AlertAsync("list --state open --json"));
            Assert.Contains("alert.not-found", await AlertAsync("show 0000", 3));

            Assert.Contains("No current alert has the subject", await AlertAsync("mute channel:refsing --for 1h"));
            await AlertAsync("unmute channel:refsing");
            Assert.DoesNotContain("No current alert", await AlertAsync("mute channel:refusing --for 1h"));
            Assert.Contains("channel:refusing", await AlertAsync("mutes"));
            await AlertAsync("unmute channel:refusing");
            await AlertAsync("unmute channel:refusing", 3);
        }
        finally
        {
            await AlertAsync("channel remove refusing");
            await AlertAsync("rule remove patient");
        }
    }

    [Fact]
    public async Task A_rule_keeps_the_settings_that_a_change_omits()
    {
        Assert.Contains("--trigger", await AlertAsync("rule set gold --severity critical", 2));
        await AlertAsync("rule set gold --trigger job-failed --subject job:gold-* --notify admins --notify 15m=admins");
        Assert.Contains("--notify: there is no channel 'pagr'", await AlertAsync("rule set gold --notify pagr", 2));
        await AlertAsync("rule set gold --disable");

        var rule = (await dev.Admin.GetAsync("alert-rules"))
            .EnumerateArray()
            .Single(each => each.Text("name") == "gold");
        var listed = await AlertAsync("rule list");
        await AlertAsync("rule remove gold");

        Assert.Equal(900, rule.GetProperty("escalation")[1].GetProperty("afterSeconds").GetDouble());
        Assert.Matches(@"gold +job-failed +warning +disabled .*job:gold-\*", listed);
    }

    [Theory]
    [InlineData("job:nightly", "/jobs/nightly")]
    [InlineData("node:a", "/nodes/a")]
    [InlineData("disk:a:/var", "/alerts")]
    public void The_overview_links_an_alert_to_its_subject(string subject, string page) =>
        Assert.Equal(page, OverviewOperations.PageOf(subject));

    private Task<string> AlertAsync(string line, int exitCode = 0, string input = "") =>
        dev.RunAsync(exitCode, ["alert", .. line.Split(' ')], input);
}
