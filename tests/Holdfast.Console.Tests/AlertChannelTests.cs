using System.Security.Cryptography;
using System.Text;
using System.Threading.Channels;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Microsoft.Playwright;

namespace Holdfast.Console.Tests;

[Collection(BrowserCollection.Name)]
[Tier(Tier.Integration), Area(Area.Management)]
[Slow]
public sealed class AlertChannelTests(Browser browser)
{
    [ConsoleFact]
    public async Task A_webhook_that_is_added_in_the_form_receives_a_signed_test_message()
    {
        const string Secret = "a signing secret";
        var received = Channel.CreateUnbounded<(string Body, string Signature)>();
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        await using var receiver = builder.Build();
        receiver.MapPost("/hook", ReceiveAsync);
        await receiver.StartAsync();
        try
        {
            await using var window = await browser.SignedInAsync();
            await window.GoAsync("/alerts?tab=channels", "Alerts");
            await window.PressAsync("Add channel…");
            var dialog = window.Page.GetByRole(AriaRole.Dialog);
            await dialog.GetByLabel("Name").First.FillAsync("chat");
            await dialog.GetByText("Webhook", new() { Exact = true }).ClickAsync();
            await dialog.GetByLabel("URL").FillAsync(receiver.Urls.First() + "/wrong");
            await dialog.GetByLabel("Signing secret", new() { Exact = true }).FillAsync(Secret);
            await window.PressAsync("Save and send test");
            await window.SeesAsync("returned HTTP 404");
            await window.CheckLayoutAsync("channel-form");

            // The channel is saved by now, and keeps its secret without showing it.
            await Assertions.Expect(dialog.GetByLabel("Signing secret", new() { Exact = true })).ToBeEmptyAsync();
            await dialog.GetByLabel("URL").FillAsync(receiver.Urls.First() + "/hook");
            await window.PressAsync("Save and send test");
            await window.SeesAsync("Channel chat delivered the test message.");

            using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(1));
            var (body, signature) = await received
                .Reader.ReadAllAsync(limit.Token)
                .FirstAsync(message => message.Body.Contains("test of channel chat", StringComparison.Ordinal));
            var seconds = signature.Split('=', ',')[1];
            var hash = HMACSHA256.HashData(Encoding.UTF8.GetBytes(Secret), Encoding.UTF8.GetBytes($"{seconds}.{body}"));
            Assert.Equal($"t={seconds},v1={Convert.ToHexStringLower(hash)}", signature);
            Assert.DoesNotContain(Secret, (await browser.Service.Admin.GetAsync("channels")).GetRawText());
            Assert.Empty(window.Faults);
        }
        finally
        {
            (await browser.Service.Admin.SendAsync(HttpMethod.Delete, "channels/chat")).Dispose();
        }

        async Task ReceiveAsync(HttpContext http)
        {
            using var reader = new StreamReader(http.Request.Body);
            var signature = http.Request.Headers["Holdfast-Signature"].ToString();
            await received.Writer.WriteAsync((await reader.ReadToEndAsync(), signature));
        }
    }

    [ConsoleFact]
    public async Task Four_actions_send_all_alerts_to_a_second_channel()
    {
        var admin = browser.Service.Admin;
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        await using var receiver = builder.Build();
        receiver.MapPost("/", () => "ok");
        await receiver.StartAsync();
        var url = receiver.Urls.First();
        await admin.PutAsync("channels/ops", new { name = "ops", webhook = new { url } });
        try
        {
            await using var window = await browser.SignedInAsync();
            await window.GoAsync("/alerts?tab=channels", "Alerts");
            var dialog = window.Page.GetByRole(AriaRole.Dialog);
            Func<Task>[] actions =
            [
                () => window.PressAsync("Add channel…"),
                () => dialog.GetByLabel("Slack").CheckAsync(),
                () => dialog.GetByLabel("URL").FillAsync(url),
                () => window.PressAsync("Save and send test"),
            ];

            foreach (var action in actions)
                await action();

            Assert.Equal(4, actions.Length);
            await window.SeesAsync("Channel slack delivered the test message.");
            Assert.All((await admin.GetAsync("alert-rules")).EnumerateArray(), rule =>
                Assert.Equal("ops,slack", string.Join(',', rule.GetProperty("deliversTo").EnumerateArray()))
            );
            Assert.Empty(window.Faults);
        }
        finally
        {
            (await admin.SendAsync(HttpMethod.Delete, "channels/slack")).Dispose();
            (await admin.SendAsync(HttpMethod.Delete, "channels/ops")).Dispose();
        }
    }

    [ConsoleFact]
    public async Task A_rule_with_an_escalation_is_added_in_the_form()
    {
        var admin = browser.Service.Admin;
        try
        {
            await using var window = await browser.SignedInAsync();
            await window.GoAsync("/alerts?tab=rules", "Alerts");
            await window.PressAsync("Add rule…");
            var dialog = window.Page.GetByRole(AriaRole.Dialog);
            await dialog.GetByLabel("Name").FillAsync("soon");
            await dialog.GetByLabel("Trigger").SelectOptionAsync("certificate-expiring");
            await dialog.GetByLabel("Expires within (days)").FillAsync("2");
            await window.PressAsync("Add step");
            await window.PressAsync("Save");
            await window.SeesAsync("Step 2 must list at least one channel.");
            await window.CheckLayoutAsync("rule-form");
            await dialog.GetByLabel("The default channel").Last.CheckAsync();
            await window.PressAsync("Save");
            await window.SeesAsync("Rule soon saved.");

            var rule = (await admin.GetAsync("alert-rules"))
                .EnumerateArray()
                .Single(each => each.GetProperty("name").ValueEquals("soon"));
            Assert.Equal(2 * 86_400, rule.GetProperty("threshold").GetDouble());
            Assert.Equal(900, rule.GetProperty("escalation")[1].GetProperty("afterSeconds").GetDouble());
            Assert.Empty(window.Faults);
        }
        finally
        {
            (await admin.SendAsync(HttpMethod.Delete, "alert-rules/soon")).Dispose();
        }
    }

    [ConsoleFact]
    public async Task A_failed_test_is_shown_on_the_channel_and_its_rules()
    {
        var command = new { command = (string[])["/bin/false"], user = Environment.UserName };
        await browser.Service.Admin.SetAsync(HttpMethod.Put, "channels/ops", new { name = "ops", command });
        try
        {
            await using var window = await browser.SignedInAsync();
            await window.GoAsync("/alerts?tab=channels", "Alerts");

            await window.PressAsync("Send test to ops");

            await window.SeesAsync("The message was not delivered: /bin/false exited with code 1.");
            await Assertions.Expect(window.Page.GetByLabel("Channels, table")).ToContainTextAsync("Failing");
            await window.PressAsync("Edit ops");
            await window.PressAsync("Save");
            await window.SeesAsync("The default channel is ops.");
            await window.KeepAsync("failing-channel");
            await window.GoAsync("/alerts?tab=rules", "Alerts");
            await window.SeesAsync("Channel ops is failing");
            Assert.Empty(window.Faults);
        }
        finally
        {
            await browser.Service.Admin.SetAsync(HttpMethod.Delete, "channels/ops");
        }
    }
}
