using System.Net;
using System.Net.Http.Json;
using System.Text.Json;
using System.Text.Json.Nodes;
using Holdfast.Management.Tests.Alerts;
using Holdfast.Management.Tests.Service;
using MimeKit;

namespace Holdfast.Management.Tests.Reports;

[Tier(Tier.Integration), Area(Area.Management), Slow]
public sealed class ReportServiceTests(DevService dev) : IClassFixture<DevService>
{
    [Fact]
    public async Task A_rejected_report_raises_an_alert_and_arrives_once_although_the_service_restarts()
    {
        await using var server = await MailServer.StartAsync(isSecure: false);
        await dev.SetMailChannelAsync(server.Port, to: "nobody@example.org");
        var at = TimeProvider.System.GetUtcNow().AddHours(-1);
        await RunAsync(0, $"set morning --channel mail --at {at:HH:mm}");
        await BackdateAsync(at.AddHours(-1));
        await dev.RestartManagementAsync();

        await dev.Admin.AlertedAsync("report-failed", "report:morning");
        Assert.Contains("550 no such mailbox", await RunAsync(0, "list"));
        Assert.Contains("report.not-delivered", await RunAsync(4, "send morning"));
        await dev.SetMailChannelAsync(server.Port);
        using var scheduled = await NextReportAsync(server);
        await dev.RestartManagementAsync();

        Assert.Contains($"to {at:yyyy-MM-dd HH:mm}:00Z", scheduled.TextBody);
        Assert.Contains("Holdfast daily report: 0 runs succeeded", scheduled.Subject);
        using var csv = new MemoryStream();
        await ((MimePart)Assert.Single(scheduled.Attachments)).Content!.DecodeToAsync(csv);
        Assert.Contains(ReportContentTests.ParseCsv(csv.ToArray()), row => row["section"] == "gap");
        Assert.True(
            (await dev.Admin.GetAsync("report-schedules"))[0].GetProperty("next").GetDateTimeOffset() > at.AddHours(23)
        );
        await dev.Admin.WaitForAsync("alerts?rule=report-failed", page =>
            page.GetProperty("items").GetArrayLength() == 0
        );
        await RunAsync(0, "send morning");
        using var additional = await NextReportAsync(server);
        Assert.NotEqual(scheduled.MessageId, additional.MessageId);

        await dev.RunAsync(0, ["alert", "channel", "remove", "mail", "--yes"]);
        await dev.Admin.AlertedAsync("report-failed", "there is no email channel named mail");
        await RunAsync(0, "remove morning --yes");
    }

    [Fact]
    public async Task A_change_keeps_omitted_settings_and_a_refused_one_changes_nothing()
    {
        await using var server = await MailServer.StartAsync(isSecure: false);
        await dev.SetMailChannelAsync(server.Port);
        await RunAsync(0, "set review --channel mail --period weekly --day Fri --zone Europe/Berlin");
        await RunAsync(0, "set review --at 9:30");

        Assert.Contains("zone: 'Mars'", await RunAsync(2, "set review --at 10:00 --zone Mars"));
        Assert.Contains("channel: ", await RunAsync(2, "set review --channel chat"));
        Assert.Contains("period: ", await RunAsync(2, "show --csv --period yearly"));
        Assert.Contains("--channel", await RunAsync(3, "set other"));
        Assert.Equal(HttpStatusCode.BadRequest, await PutAsync(dev.Admin, new { channel = "mail", time = "10:00" }));
        Assert.Equal(HttpStatusCode.Conflict, await PutAsync(dev.Admin, new { channel = "mail", revision = "none" }));
        using var limited = await dev.WithTokenAsync("admin", "alerts");
        Assert.Equal(HttpStatusCode.Forbidden, await PutAsync(limited, new { channel = "mail" }));

        Assert.Contains("friday 09:30 Europe/Berlin", await RunAsync(0, "list"));
        await RunAsync(0, "set review --period daily");
        await RunAsync(0, "remove review --yes");
        await RunAsync(3, "remove review --yes");

        static async Task<HttpStatusCode> PutAsync(ApiClient client, object body) =>
            (await client.RefusedAsync(HttpMethod.Put, "report-schedules/review", body)).Status;
    }

    private static Task<MimeMessage> NextReportAsync(MailServer server) =>
        Wait.ForValueAsync(
            () => ReportSchedulerTests.NextAsync(server),
            mail => mail.Headers.Contains("X-Holdfast-Report")
        );

    private Task<string> RunAsync(int exitCode, string command) =>
        dev.RunAsync(exitCode, ["report", .. command.Split(' ')]);

    /// <summary>Makes the schedule older, so that its first report is overdue after a restart.</summary>
    private async Task BackdateAsync(DateTimeOffset created)
    {
        using var agent = dev.OnSocket("agent.sock");
        var path = $"v1{Contracts.Nodes.DocumentApi.List.Target}";
        var stored = (await agent.GetFromJsonAsync<JsonElement[]>(path))!.Single(one =>
            one.Text("name") == "report-schedules"
        );
        var value = JsonObject.Create(stored.GetProperty("value"))!;
        value["reports"]![0]!["created"] = created;
        var epoch = (await dev.Admin.GetAsync("roles/management")).GetProperty("summary").GetProperty("epoch");
        using var response = await agent.PutAsJsonAsync(
            $"{path}/report-schedules",
            new
            {
                revision = stored.GetProperty("revision"),
                epoch,
                value,
            }
        );
        Assert.True(response.IsSuccessStatusCode, await response.Content.ReadAsStringAsync());
    }
}
