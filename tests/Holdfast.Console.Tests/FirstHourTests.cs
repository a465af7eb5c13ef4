using System.Globalization;
using System.IO.Compression;
using System.Security.Cryptography;
using Holdfast.Management.Tests.Service;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Holdfast.Console.Tests;

/// <summary>Counts the fields and actions of the first tasks, on a new cluster and in a browser outside UTC.</summary>
[Collection(BrowserCollection.Name)]
[Tier(Tier.Integration), Area(Area.Management)]
public sealed class FirstHourTests(Browser browser) : IAsyncLifetime
{
    private const string Zone = "Asia/Kolkata";

    private readonly DevService _service = new();

    public Task InitializeAsync() => _service.InitializeAsync();

    public Task DisposeAsync() => _service.DisposeAsync();

    [ConsoleFact]
    [Slow]
    public async Task A_first_policy_has_four_fields_and_its_backup_shows_in_the_capacity_and_the_days()
    {
        await using var vault = await KnownVault.CreateAsync(_service, "office");
        var data = Directory.CreateDirectory(Path.Join(vault.Folder, "data")).FullName;
        await File.WriteAllBytesAsync(Path.Join(data, "scan.bin"), RandomNumberGenerator.GetBytes(3 << 20));
        await using var window = await SignInAsync();
        var size = window.Control(AriaRole.Region, "Capacity").Locator("[data-label=Size]");
        await Expect(size).ToContainTextAsync(" B");

        await window.PressAsync("Create policy…");
        await Expect(window.Control(AriaRole.Textbox, "Schedule")).ToHaveValueAsync("Daily at 02:00");
        await Expect(window.Page.Locator("#page :is(input:not([type=hidden]), select, textarea)")).ToHaveCountAsync(4);
        await window.Control(AriaRole.Textbox, "Path").FillAsync(data);
        await window.Control(AriaRole.Textbox, "Schedule").FillAsync("daily at 3:30");
        await Expect(window.Page.GetByLabel("Policy jobs, table")).ToBeVisibleAsync();
        await window.CheckLayoutAsync("first-policy");
        await window.PressAsync("Apply and back up now");

        await window.SeesAsync($"{data} is backed up");
        await window.SeesAsync("a copy on another machine");
        await Expect(size).ToContainTextAsync("MiB");
        await window.CheckLayoutAsync("first-backup");
        var policy = await _service.Admin.GetAsync("policies/daily");
        Assert.Equal("7d", policy.GetProperty("retention").GetProperty("delay").GetString());
        var schedule = policy.GetProperty("schedule");
        Assert.Equal("30 3 * * *", schedule.GetProperty("when").GetString());
        Assert.Equal(Zone, schedule.GetProperty("zone").GetString());
        await window.GoAsync("/items", "Items");
        await Expect(window.Page.GetByRole(AriaRole.Img, new() { Name = "backed up: 1 day," })).ToBeVisibleAsync();
        await window.CheckLayoutAsync("first-days");
        Assert.Empty(window.Faults);
    }

    [ConsoleFact(NeedsRoot = true)]
    [Slow]
    public async Task Six_actions_lead_from_a_part_of_a_name_to_yesterdays_version_restored()
    {
        await using var vault = await KnownVault.CreateAsync(_service, "office");
        var data = Directory.CreateDirectory(Path.Join(vault.Folder, "data")).FullName;
        var (file, now) = (Path.Join(data, "Budget-2026.xlsx"), TimeProvider.System.GetUtcNow());
        foreach (var (days, content) in ((int, string)[])[(-2, "good"), (-1, "good"), (0, "ruined")])
        {
            await File.WriteAllTextAsync(file, content);
            await vault.RunAsync("backup", data, "--time", now.AddDays(days).ToString("O"));
        }

        var yesterday = TimeZoneInfo
            .ConvertTimeBySystemTimeZoneId(now.AddDays(-1), Zone)
            .ToString("yyyy-MM-dd", CultureInfo.InvariantCulture);
        await using var window = await SignInAsync();
        var versions = window.Page.GetByLabel("Restore Budget-2026.xlsx from");
        var actions = 0;

        await Count(window.Control(AriaRole.Link, "Find a file").ClickAsync());
        await Count(window.Control(AriaRole.Textbox, "Name").FillAsync("budget"));
        await Count(window.PressAsync("Find"));
        await Expect(versions).ToHaveCountAsync(2);
        await Expect(window.Page.Locator("tbody tr")).ToHaveCountAsync(1);
        await window.CheckLayoutAsync("find-versions");
        await Count(versions.And(window.Page.GetByLabel(yesterday)).ClickAsync());
        await Count(window.PressAsync("Preview"));
        var target = await window.Control(AriaRole.Textbox, "Target directory").InputValueAsync();
        Assert.False(Path.Exists(target));
        try
        {
            await Count(window.Control(AriaRole.Button, "Restore").ClickAsync());
            await window.ResultAsync();
            Assert.Equal("good", await File.ReadAllTextAsync(target + file));
        }
        finally
        {
            if (Directory.Exists(target))
                Directory.Delete(target, recursive: true);
        }

        Assert.Equal(6, actions);
        await window.GoAsync("/find?pattern=DATA", "Find a file");
        var download = await window.Page.RunAndWaitForDownloadAsync(() =>
            window.Page.GetByLabel("as ZIP").First.ClickAsync()
        );
        await using var zip = await ZipFile.OpenReadAsync(await download.PathAsync());
        Assert.Equal(
            ("data.zip", "Budget-2026.xlsx"),
            (download.SuggestedFilename, Assert.Single(zip.Entries).FullName)
        );
        Assert.Empty(window.Faults);

        Task Count(Task action)
        {
            actions++;
            return action;
        }
    }

    private async Task<Window> SignInAsync()
    {
        var window = await browser.OpenAsync(_service, Zone);
        await window.SignInAsync("admin", DevService.AdminPassword);
        return window;
    }
}
