using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Holdfast.Console.Tests;

[Collection(BrowserCollection.Name)]
[Tier(Tier.Integration), Area(Area.Management)]
public sealed class LogTests(Browser browser)
{
    private const string Cause = "cannot open /etc/till.conf: <img src=x> is missing";

    [ConsoleFact]
    [Slow]
    public async Task Somebody_with_only_the_console_finds_why_a_service_and_a_job_failed()
    {
        using var files = new TempDirectory();
        await File.WriteAllTextAsync(
            files["till"],
            $"echo connecting with $LOGIN; printf '\\033[31m{Cause}\\033[0m\\n'; exit 2"
        );
        var program =
            $"command: [sh, {files["till"]}], user: {Environment.UserName}, environment: {{ LOGIN: pl4nted }}";
        await browser.Service.Admin.ApplyAsync(
            $$"""
            roles: { till: { restarts: 0 in 1m, resources: { app: { type: process, {{program}} } } } }
            ---
            { kind: Job, name: closing, run: command, {{program}} }
            """
        );
        try
        {
            await using var window = await browser.SignedInAsync();
            await FindServiceFailureAsync(window);
            await FindJobFailureAsync(window);
            await DownloadBundleAsync(window, files["bundle.tar.gz"]);
            Assert.Empty(window.Faults);
        }
        finally
        {
            await browser.Service.Admin.SetAsync(HttpMethod.Delete, "roles/till");
            await browser.Service.Admin.SetAsync(HttpMethod.Delete, "roles/closing");
        }
    }

    private static async Task FindServiceFailureAsync(Window window)
    {
        var page = window.Page;
        await Expect(page.Locator(".needs").GetByLabel("Last output of till")).ToContainTextAsync(Cause);
        await window.CheckPageAsync("logs-overview");
        await page.Locator("#page a[href='/roles/till']").First.ClickAsync();
        await window.HeadingAsync("till");
        var output = page.GetByLabel("Last output of till");
        await Expect(output).ToContainTextAsync(Cause);
        await Expect(output).ToContainTextAsync("connecting with ${LOGIN}");
        await Expect(output).ToBeInViewportAsync();
        await Expect(output.Locator("img")).ToHaveCountAsync(0);

        await page.GetByRole(AriaRole.Link, new() { Name = "Full log" }).PressAsync("Enter");
        var log = page.GetByLabel("Log of till");
        await Expect(log).ToContainTextAsync("exited with code 2");
        await Expect(log).ToBeInViewportAsync();
        await window.CheckLayoutAsync("logs-role");
        await page.GetByLabel("Filter these lines").FillAsync("CANNOT OPEN");
        await Expect(log).Not.ToContainTextAsync("connecting with");
        await Expect(log).ToContainTextAsync(Cause);
    }

    private static async Task FindJobFailureAsync(Window window)
    {
        await window.GoAsync("/jobs/closing", "closing");
        await window.PressAsync("Run now");
        await Expect(window.Page.GetByLabel("Last output of closing"))
            .ToContainTextAsync(Cause, new() { Timeout = 90_000 });
        await Expect(window.Page.GetByLabel("Log of closing")).ToContainTextAsync(Cause);
        await window.CheckLayoutAsync("logs-job");
    }

    private static async Task DownloadBundleAsync(Window window, string file)
    {
        var page = window.Page;
        await page.Locator("#page a[href^='/nodes/']").First.ClickAsync();
        await Expect(page.Locator(".log-lines").Last).ToContainTextAsync("till: app failed");
        await window.PressAsync("Support bundle…");
        await window.CheckLayoutAsync("logs-bundle");
        var download = await page.RunAndWaitForDownloadAsync(() =>
            page.GetByRole(AriaRole.Link, new() { Name = "Download" }).ClickAsync()
        );
        await download.SaveAsAsync(file);
        Assert.Contains(Cause, (await TestProcess.RunAsync("tar", "-xzOf", file)).Output, StringComparison.Ordinal);
    }
}
