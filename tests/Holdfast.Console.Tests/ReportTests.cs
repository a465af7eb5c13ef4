using Holdfast.Management.Tests.Alerts;
using Holdfast.Management.Tests.Reports;
using Holdfast.Management.Tests.Service;
using Microsoft.Playwright;

namespace Holdfast.Console.Tests;

/// <summary>It has its own service, because the report would list the jobs of other tests.</summary>
[Collection(BrowserCollection.Name)]
[Tier(Tier.Integration), Area(Area.Management), Slow]
public sealed class ReportTests(Browser browser, DevService dev) : IClassFixture<DevService>
{
    [ConsoleFact]
    public async Task The_report_is_shown_with_charts_downloaded_and_scheduled_by_keyboard()
    {
        await using var server = await MailServer.StartAsync(isSecure: false);
        await using var vault = await KnownVault.CreateAsync(dev, "office");
        await dev.SetMailChannelAsync(server.Port);
        await dev.RunSampleJobsAsync(vault);
        await dev.AddPastSizesAsync(vault);
        await using var window = await browser.OpenAsync(dev);
        await window.SignInAsync("admin", DevService.AdminPassword);
        var page = window.Page;

        await window.GoAsync("/reports", "Reports");
        await window.SeesAsync("2 runs succeeded, 1 failed");
        await window.SeesAsync("<b>no</b> login");
        await SeesChartAsync("Vault growth, 30 days: office");
        await SeesChartAsync("Backup duration, 30 days: documents");
        await window.CheckLayoutAsync("reports-unscheduled");

        await page.GetByRole(AriaRole.Radio, new() { Name = "Last 24 hours" }).PressAsync("ArrowRight");
        await window.SeesAsync("+2.6");
        await page.Keyboard.PressAsync("Tab");
        var download = await page.RunAndWaitForDownloadAsync(() => page.Keyboard.PressAsync("Enter"));
        Assert.EndsWith("period=weekly", download.Url);
        Assert.Contains(
            "\"job\",\"documents\",\"backup\",,1,0",
            await File.ReadAllTextAsync(await download.PathAsync())
        );

        await EnterAsync("Add schedule…");
        await page.GetByLabel("Frequency").PressAsync("ArrowDown");
        await window.CheckLayoutAsync("report-schedule");
        await EnterAsync("Save");
        await window.SeesAsync("Monday at 07:00");
        await EnterAsync("Edit summary");
        await page.GetByLabel("Time of day").FillAsync("18:30");
        await EnterAsync("Save");
        await window.SeesAsync("Monday at 18:30");
        await EnterAsync("Send now: summary");
        await Wait.ForValueAsync(server.NextAsync, mail =>
            mail.Text("content")!.Contains("X-Holdfast-Report: summary", StringComparison.Ordinal)
        );
        await window.GoAsync("/reports", "Reports");
        await SeesChartAsync("Vault growth, 30 days: office");
        await window.CheckLayoutAsync("reports");

        await EnterAsync("Delete summary");
        await EnterAsync("Delete");
        await window.SeesAsync("No report is sent by email.");
        await window.GoAsync("/charts", "Charts");
        await SeesChartAsync("Vault growth: office");
        await window.CheckLayoutAsync("report-charts");
        Assert.Empty(window.Faults);

        Task EnterAsync(string button) =>
            page.GetByRole(AriaRole.Button, new() { Name = button, Exact = true }).PressAsync("Enter");

        Task SeesChartAsync(string name) =>
            Assertions.Expect(page.GetByRole(AriaRole.Img, new() { Name = name }).Locator("canvas")).ToBeVisibleAsync();
    }
}
