using System.Diagnostics;
using System.Globalization;
using System.Security.Cryptography;
using Holdfast.Management.Tests.Service;
using Holdfast.Protection.Tests.Databases;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Holdfast.Console.Tests;

/// <summary>The restore flow, on backups that no policy made.</summary>
[Collection(BrowserCollection.Name)]
[Tier(Tier.Integration), Area(Area.Management)]
public sealed class RestoreTests(Browser browser)
{
    private const int MaxActions = 7;
    private const int MaxTabs = 200;

    [ConsoleFact(NeedsRoot = true)]
    [Slow]
    public async Task Yesterdays_file_is_restored_in_seven_actions_by_keyboard_at_both_widths()
    {
        await using var vault = await KnownVault.CreateAsync(browser.Service, "office");
        var (file, content) = await BackUpTwoDaysAsync(vault);
        foreach (var phone in (bool[])[false, true])
        {
            await using var window = await browser.SignedInAsync(phone);
            var actions = 0;
            await UseAsync(window.Control(AriaRole.Link, "Restore data"));
            await UseAsync(window.RestoreItem(vault.Folder));
            await UseAsync(window.RestorePoint("Yesterday"));
            await UseAsync(window.Control(AriaRole.Button, "reports/"));
            await UseAsync(window.Control(AriaRole.Checkbox, "Restore q[4].bin"), "Space");
            await UseAsync(window.Control(AriaRole.Button, "Preview"));
            await window.SeesAsync("Restores 1 file");
            var target = await window.Control(AriaRole.Textbox, "Target directory").InputValueAsync();
            Assert.False(Path.Exists(target));
            try
            {
                await UseAsync(window.Control(AriaRole.Button, "Restore"));
                await window.ResultAsync();

                Assert.Equal(
                    target + file,
                    Assert.Single(Directory.GetFiles(target, "*", SearchOption.AllDirectories))
                );
                Assert.Equal(content, await File.ReadAllBytesAsync(target + file));
            }
            finally
            {
                if (Directory.Exists(target))
                    Directory.Delete(target, recursive: true);
            }

            Assert.Equal("today", await File.ReadAllTextAsync(file));
            Assert.InRange(actions, 1, MaxActions);
            Assert.Empty(window.Faults);

            async Task UseAsync(ILocator control, string key = "Enter")
            {
                for (var tabs = 0; !await control.EvaluateAsync<bool>("one => one === document.activeElement"); tabs++)
                {
                    Assert.True(tabs < MaxTabs, $"Tab does not reach {control}.");
                    await window.Page.Keyboard.PressAsync("Tab");
                }

                await window.Page.Keyboard.PressAsync(key);
                actions++;
            }
        }
    }

    [ConsoleFact]
    [Slow]
    public async Task Only_a_previewed_and_confirmed_overwrite_happens()
    {
        await using var vault = await KnownVault.CreateAsync(browser.Service, "desk");
        var (file, content) = await BackUpTwoDaysAsync(vault);
        await using var window = await browser.SignedInAsync();
        await window.GoAsync("/restore", "Restore");
        await window.CheckPageAsync("restore-what");
        await window.RestoreItem(vault.Folder).ClickAsync();
        await Expect(window.RestorePoint("Today")).ToContainTextAsync("Read live");
        await window.CheckPageAsync("restore-when");
        await window.PressAsync("Yesterday");
        await Expect(window.RestorePoint("Today")).ToHaveCountAsync(0);
        await window.RestorePoint().ClickAsync();

        var target = Path.Join(vault.Folder, "restored");
        await window.PreviewAsync("relative", "must be an absolute path");
        await window.PreviewAsync(target);
        Directory.CreateDirectory(Path.GetDirectoryName(target + file)!);
        await File.WriteAllTextAsync(target + file, "written after the preview");
        await window.PressAsync("Restore");
        await window.ResultAsync("Failed");
        Assert.Equal("written after the preview", await File.ReadAllTextAsync(target + file));
        await window.CheckPageAsync("restore-failed");

        await window.PressAsync("Restore more from this point");
        await window.Control(AriaRole.Checkbox, "Restore reports").CheckAsync();
        await window.PreviewAsync(target: null);
        await window.Control(AriaRole.Radio, "Original location").CheckAsync();
        await Expect(window.Control(AriaRole.Region, "Preview")).ToHaveCountAsync(0);
        await window.PreviewAsync(target: null, "Overwrites 1 file");
        await window.CheckPageAsync("restore-preview");
        Assert.Equal("today", await File.ReadAllTextAsync(file));
        await window.ConfirmOverwriteAsync();
        await window.ResultAsync();
        Assert.Equal(content, await File.ReadAllBytesAsync(file));
        Assert.Empty(window.Faults);
    }

    [ConsoleFact(NeedsRoot = true)]
    [Slow]
    public async Task Yesterdays_database_is_restored_and_a_point_in_time_is_dumped()
    {
        await using var vault = await KnownVault.CreateAsync(browser.Service, "databases");
        PostgresServer.Run("chmod", "755", vault.Folder);
        var beforeDelete = await BackUpDatabaseAsync(vault);
        await using var window = await browser.SignedInAsync();
        await window.GoAsync("/restore?vault=databases", "Restore");
        await window.RestoreItem("Database shop").ClickAsync();
        await Expect(window.RestorePoint("Yesterday")).ToContainTextAsync("Application-consistent");
        await window.CheckPageAsync("restore-database-when");
        await window.RestorePoint("Yesterday").ClickAsync();
        var target = Path.Join(vault.Folder, "restored");
        await window.PreviewAsync(target);
        await window.CheckPageAsync("restore-database-preview");
        Assert.False(Path.Exists(target));
        await window.PressAsync("Restore");
        await window.ResultAsync("To start the database");
        await window.CheckPageAsync("restore-database-result");
        await window.Page.ReloadAsync();
        Assert.Equal("yesterday", await QueryAsRoleAsync(window, target, "select string_agg(day, ',') from orders"));

        await window.GoAsync("/vaults", "Vaults");
        await window.PressAsync("Restore a database from databases");
        await window.RestoreItem("Database shop").ClickAsync();
        var format = beforeDelete.Second == 0 ? "yyyy-MM-ddTHH:mm" : "s"; // The field drops zero seconds.
        await window
            .Page.GetByLabel("Point in time")
            .FillAsync(beforeDelete.ToString(format, CultureInfo.InvariantCulture));
        await window.PressAsync("Use this time");
        await window.ChooseMethodAsync("SQL dump");
        await window.Page.GetByLabel("Database to dump").FillAsync("postgres");
        await window.PreviewAsync($"{target}.sql");
        await window.PressAsync("Restore");
        await window.ResultAsync();
        Assert.Contains("yesterday\ntoday\n", await File.ReadAllTextAsync($"{target}.sql"), StringComparison.Ordinal);
        Assert.Empty(window.Faults);
    }

    [ConsoleFact]
    [Slow]
    public async Task A_restore_waits_for_approval_but_its_preview_does_not()
    {
        const string Password = "four eyes see more";
        var api = browser.Service.Admin;
        await using var vault = await KnownVault.CreateAsync(browser.Service, "safe");
        var (file, target) = (Path.Join(vault.Folder, "key"), Path.Join(vault.Folder, "restored"));
        await vault.RunAsync("backup", file);
        var snapshot = (await vault.ListAsync())[0].Text("id")!;
        await api.PutAsync("people/approver", new { level = "admin", password = Password });
        using var approver = new ApiClient(browser.Service.Address);
        await approver.SignInAsync("approver", Password);
        await api.PutAsync("settings", new { secondPerson = new { acts = (string[])["snapshot.restore"] } });
        try
        {
            await using var window = await browser.SignedInAsync();
            await window.GoAsync($"/restore/safe/{snapshot[..8]}", "Restore");
            await window.Control(AriaRole.Checkbox, "Restore key").CheckAsync();
            await window.PreviewAsync(target);
            await window.PressAsync("Restore…");
            await window.Page.GetByLabel("Reason for the request").FillAsync("The key is lost");
            await window.PressAsync("Request approval: Restore");
            await window.HeadingAsync("Approvals");
            await window.SeesAsync("The key is lost");
            Assert.False(Path.Exists(target));

            await ApproveAsync();
            await Wait.ForDataAsync(
                async () => File.Exists(target + file) && await File.ReadAllTextAsync(target + file) == "a password",
                "the restored file"
            );
        }
        finally
        {
            await api.SetAsync(HttpMethod.Put, "settings", new { });
            await ApproveAsync();
        }

        async Task ApproveAsync()
        {
            foreach (var one in (await approver.GetAsync("approvals?state=waiting")).EnumerateArray())
                await approver.PostAsync($"approvals/{one.Text("id")}/approve", new { digest = one.Text("digest") });
        }
    }

    [ConsoleFact]
    [Slow]
    public async Task Disaster_recovery_and_repair_offer_snapshots_to_choose_from()
    {
        await using var vault = await KnownVault.CreateAsync(browser.Service, "choices");
        await vault.RunAsync("backup", Path.Join(vault.Folder, "key"));
        var snapshot = (await vault.ListAsync())[0].Text("id")!;
        await using var window = await browser.SignedInAsync();
        var page = window.Page;
        await window.GoAsync("/disaster-recovery", "Disaster recovery");
        await page.GetByLabel("A shared volume is corrupted").CheckAsync();
        await window.PressAsync("Next");
        await window.Control(AriaRole.Textbox, "Vault").ClickAsync();
        await page.GetByRole(AriaRole.Option, new() { Name = vault.Name }).ClickAsync();
        await page.GetByPlaceholder("Search by path or host").FillAsync("key");
        await page.GetByRole(AriaRole.Option, new() { Name = vault.Folder }).ClickAsync();
        await window.Control(AriaRole.Textbox, "Volume").FillAsync("db");
        await window.CheckPageAsync("restore-picker");
        var plan = await page.RunAndWaitForRequestAsync(
            () => window.PressAsync("Show plan"),
            "**/disaster-recovery/plan"
        );
        Assert.Contains(snapshot, plan.PostData, StringComparison.Ordinal);

        var damaged = Path.Join(vault.Location, "snapshots", new string('d', 64));
        await File.WriteAllBytesAsync(damaged, new byte[200]);
        await window.GoAsync("/vaults/choices", "choices");
        await window.PressAsync("Repair…");
        await page.GetByRole(AriaRole.Radio, new() { Name = "Snapshots" }).CheckAsync();
        await window.PressAsync("Find damaged snapshots");
        await page.GetByLabel("Snapshot dddddddd").CheckAsync();
        await window.PressAsync("Dry run");
        await window.SeesAsync("is damaged and would be removed");
        Assert.Empty(window.Faults);
    }

    /// <summary>Returns a file that has changed since yesterday's backup, and its former content.</summary>
    private static async Task<(string File, byte[] Content)> BackUpTwoDaysAsync(KnownVault vault)
    {
        var data = Path.Join(vault.Folder, "data");
        var file = Path.Join(Directory.CreateDirectory(Path.Join(data, "reports")).FullName, "q[4].bin");
        var content = RandomNumberGenerator.GetBytes(100_000);
        await File.WriteAllBytesAsync(file, content);
        await File.WriteAllTextAsync(Path.Join(data, "<b>notes.txt"), "notes");
        await RunYesterdayAsync(vault, "backup", data);
        await File.WriteAllTextAsync(file, "today");
        await vault.RunAsync("backup", data);
        await vault.ListAsync();
        return (file, content);
    }

    /// <summary>Backs up one row yesterday and two today, then deletes both. Returns a whole second before that.</summary>
    private static async Task<DateTime> BackUpDatabaseAsync(KnownVault vault)
    {
        using var server = PostgresServer.Create();
        server.Ask("create table orders as select 'yesterday' as day");
        await RunYesterdayAsync(vault, "database", "backup", "shop", "--data", server.Data);
        server.Ask("insert into orders values ('today')");
        await vault.RunAsync("database", "backup", "shop", "--data", server.Data);
        var time = DateTimeOffset.FromUnixTimeSeconds(TimeProvider.System.GetUtcNow().ToUnixTimeSeconds() + 2);
        Wait.Until(() => TimeProvider.System.GetUtcNow() > time, "the point in time");
        server.Ask("delete from orders");
        server.Archive();
        await vault.RunAsync("database", "log", "shop", "--spool", server.Spool);
        await vault.ListAsync();
        return time.LocalDateTime;
    }

    private static async Task RunYesterdayAsync(KnownVault vault, params string[] arguments)
    {
        string[] access = ["--vault", vault.Location, "--password-file", Path.Join(vault.Folder, "key")];
        var start = new ProcessStartInfo(Path.Join(DevService.Root(), "dist", "holdfast"), [.. arguments, .. access]);
        start.Environment["LD_PRELOAD"] = "/usr/$LIB/faketime/libfaketimeMT.so.1";
        start.Environment["FAKETIME"] = "-1d";
        start.Environment["FAKETIME_DONT_FAKE_MONOTONIC"] = "1";
        start.Environment["FAKETIME_FORCE_MONOTONIC_FIX"] = "0";
        (await TestProcess.RunAsync(start)).Succeeded();
    }

    private async Task<string> QueryAsRoleAsync(Window window, string directory, string query)
    {
        var api = browser.Service.Admin;
        await window.PressAsync("Start as a role…");
        await window.PressAsync("Apply");
        await window.ArrivesAtAsync("/roles/restored-[^/]*$");
        var role = new Uri(window.Page.Url).AbsolutePath[1..];
        try
        {
            await Wait.ForDataAsync(
                async () => (await api.GetAsync(role)).GetProperty("summary").Text("state") == "online",
                "the restored server"
            );
            return PostgresServer.Run("psql", "-XAt", "-h", directory, "-U", "postgres", "-c", query).Trim();
        }
        finally
        {
            await window.GoAsync("/roles", "Roles");
            await api.SetAsync(HttpMethod.Delete, role);
        }
    }
}
