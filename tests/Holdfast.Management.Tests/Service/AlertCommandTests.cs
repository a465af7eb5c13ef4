using System.Net;
using System.Text.Json;
using Holdfast.Management.Api;
using Holdfast.Management.Tests.Alerts;
using Holdfast.Testing.Manual;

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

    [Fact, Slow]
    public async Task Mail_signs_in_with_an_OAuth_token_and_the_client_secret_goes_only_to_its_provider()
    {
        await using var server = await MailServer.StartAsync(isSecure: true);
        await using var provider = await HttpReceiver.StartAsync(response: """{"access_token":"access-token"}""");
        await AlertAsync(
            $"channel add oauth --smtp localhost --port {server.Port} --ca-file {server.CertificateFile} "
                + "--from a@example.org --to b@example.org --user holdfast --ask-secret "
                + $"--oauth-token-url {provider.Url}/token --oauth-client-id app --oauth-scope smtp",
            input: "a&b\n"
        );
        try
        {
            await AlertAsync("channel set oauth --to c@example.org");
            await AlertAsync("channel test oauth");

            Assert.True((await server.NextAsync()).GetProperty("user").GetBoolean());
            Assert.Equal(
                "grant_type=client_credentials&client_id=app&client_secret=a%26b&scope=smtp",
                provider.Requests.First().Body
            );
            foreach (var url in (string[])[$"{provider.Url}/other", ""])
                Assert.Contains("secret-needed", await AlertAsync($"channel set oauth --oauth-token-url {url}", 2));
        }
        finally
        {
            await AlertAsync("channel remove oauth");
        }
    }

    [Fact, Slow]
    public async Task A_second_channel_gets_alerts_of_its_severity_in_its_format()
    {
        await using var pager = await HttpReceiver.StartAsync(202);
        await using var other = await HttpReceiver.StartAsync(410, "channel_is_archived");
        await AlertAsync($"channel add first --webhook {other.Url} --format slack");
        try
        {
            await AlertAsync(
                $"channel add pager --webhook {pager.Url} --format pagerduty --severity warning --ask-secret",
                input: "key\n"
            );
            Assert.Contains("It receives the alerts of", await AlertAsync("channel set pager --timeout 20s"));
            Assert.Contains("channel_is_archived", await AlertAsync("channel test first", 4));

            await Wait.AssertAsync(() =>
                Task.FromResult(
                    Assert.Single(pager.Requests, request =>
                        request.Body.Contains("channel:first", StringComparison.Ordinal)
                    )
                )
            );
            Assert.Equal("key", JsonElement.Parse(pager.Requests.First().Body).Text("routing_key"));
            Assert.Contains("secret-needed", await AlertAsync($"channel set pager --webhook {other.Url}", 2));
            Assert.Contains("No alert rule uses it", await AlertAsync("channel set pager --severity none"));
        }
        finally
        {
            await AlertAsync("channel remove first");
            await AlertAsync("channel remove pager");
        }
    }

    [Fact, Slow]
    public async Task The_Apprise_recipe_of_the_manual_delivers_and_reports_a_failure()
    {
        using var directory = new TempDirectory("holdfast-apprise-");
        await using var working = await HttpReceiver.StartAsync();
        await using var broken = await HttpReceiver.StartAsync(500);
        var page = await File.ReadAllTextAsync(Path.Join(DevService.Root(), "docs/reference/alert-channels.md"));
        var script = CodeBlock.Parse(page).Single(block => block.Text.Contains("#!/bin/sh", StringComparison.Ordinal));
        await File.WriteAllTextAsync(
            directory["script"],
            script.Text.Replace("/etc/holdfast-apprise.conf", directory["conf"], StringComparison.Ordinal)
        );
        await PointAtAsync(working);
        string[] command = ["--command", $"/bin/sh {directory["script"]}", "--user", Environment.UserName];
        await dev.RunAsync(0, ["alert", "channel", "add", "apprise", .. command]);
        try
        {
            await AlertAsync("channel test apprise");
            Assert.Contains("This is a test of channel apprise.", string.Concat(working.Requests));

            await PointAtAsync(broken);
            Assert.Contains("code 75", await AlertAsync("channel test apprise", 4));
        }
        finally
        {
            await AlertAsync("channel remove apprise");
        }

        Task PointAtAsync(HttpReceiver receiver) =>
            File.WriteAllTextAsync(directory["conf"], $"json://{new Uri(receiver.Url).Authority}/\n");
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
