using System.Diagnostics;
using System.Security.Cryptography;
using System.Text.RegularExpressions;
using Holdfast.Management.Tests.Service;
using Microsoft.Playwright;

namespace Holdfast.Console.Tests;

/// <summary>A newcomer's first minutes, on a cluster that nobody has signed in to.</summary>
[Collection(BrowserCollection.Name)]
[Tier(Tier.Integration), Area(Area.Management)]
public sealed partial class FirstRunTests(Browser browser) : IDisposable
{
    private const int MaxSteps = 20;
    private const string VaultName = "the vault's place";

    private readonly TempDirectory _folder = new("hfc-first");
    private IPage _page = null!;
    private int _steps;

    public void Dispose() => _folder.Dispose();

    [ConsoleFact]
    [Slow]
    public async Task A_file_is_restored_within_twenty_steps_and_the_sheet_alone_opens_the_vault()
    {
        var content = RandomNumberGenerator.GetBytes(100_000);
        var file = Path.Join(Directory.CreateDirectory(In("data")).FullName, "report.bin");
        await File.WriteAllBytesAsync(file, content);
        var service = new DevService { IsUntouched = true };
        string sheet;
        try
        {
            await service.InitializeAsync();
            await using var window = await browser.OpenAsync(service);
            _page = window.Page;
            await window.LoadAsync("/");

            await SignInAsync(service.OneTimePassword);
            sheet = await CreateVaultAsync(window, In(VaultName));
            await BackUpAndRestoreAsync(window, file, In("restored"));

            Assert.Equal(content, await File.ReadAllBytesAsync(In("restored") + file));
            Assert.InRange(_steps, 1, MaxSteps);
            await window.GoAsync("/", "Overview");
            await Assertions.Expect(_page.GetByRole(AriaRole.Img, new() { Name = "Done" })).ToHaveCountAsync(4);
            await PauseTheBackupAsync(window);
            await LoseTheVaultAsync(window);
            await UsePickersAndYamlAsync(window);
            Assert.Empty(window.Faults);
        }
        finally
        {
            await service.DisposeAsync();
        }

        foreach (var program in (string[])["Holdfast", .. File.Exists("/usr/bin/restic") ? (string[])["restic"] : []])
            Assert.Equal(content, await File.ReadAllBytesAsync(await FollowSheetAsync(sheet, program) + file));
    }

    [ConsoleFact(NeedsRoot = true)]
    public async Task An_ordinary_account_completes_the_four_steps_with_their_defaults()
    {
        using var account = new TrialAccount();
        var (service, file) = (account.CreateNode(isUntouched: true), Path.Join(account.Data, "report.txt"));
        try
        {
            await service.InitializeAsync();
            await using var window = await browser.OpenAsync(service);
            _page = window.Page;
            await window.LoadAsync("/");

            await SignInAsync(service.OneTimePassword);
            await CreateVaultAsync(window, location: null);
            await BackUpAndRestoreAsync(window, file, target: null);

            var restored = Assert.Single(Directory.GetDirectories(account.Home, "restored-*"));
            Assert.Equal(await File.ReadAllTextAsync(file), await File.ReadAllTextAsync(restored + file));
            await window.GoAsync("/", "Overview");
            await Assertions.Expect(_page.GetByRole(AriaRole.Img, new() { Name = "Done" })).ToHaveCountAsync(4);
            Assert.Empty(window.Faults);
        }
        finally
        {
            await service.DisposeAsync();
        }
    }

    private async Task SignInAsync(string oneTimePassword)
    {
        await FillAsync(_page.Locator("input[name=username]"), "admin");
        await FillAsync(_page.Locator("input[name=password]"), oneTimePassword);
        await ClickAsync(Button("Sign in"));
        var newPassword = _page.Locator("input[autocomplete=new-password]");
        await FillAsync(newPassword.First, DevService.AdminPassword);
        await FillAsync(newPassword.Last, DevService.AdminPassword);
        await ClickAsync(Button("Sign in"));
    }

    /// <param name="location">Null to keep the default.</param>
    private async Task<string> CreateVaultAsync(Window window, string? location)
    {
        await ClickAsync(Button("Create vault…"));
        if (location is not null)
            await FillAsync(Field("Location"), location);
        await window.KeepAsync("first-run-vault");
        await ClickAsync(Button("Create"));
        var download = await _page.RunAndWaitForDownloadAsync(() => ClickAsync(Button("Download")));
        await window.KeepAsync("first-run-sheet");
        await ClickAsync(Button("I have saved the sheet"));
        return await File.ReadAllTextAsync(await download.PathAsync());
    }

    /// <param name="target">Null to keep the default.</param>
    private async Task BackUpAndRestoreAsync(Window window, string file, string? target)
    {
        await ClickAsync(Button("Create policy…"));
        await FillAsync(Field("Path"), Path.GetDirectoryName(file)!);
        await ClickAsync(Button("Apply and back up now"));
        await Assertions.Expect(Button("Restore files…")).ToBeVisibleAsync();
        await window.KeepAsync("first-run-overview");
        await ClickAsync(Button("Restore files…"));
        await ClickAsync(_page.GetByLabel($"Restore {Path.GetFileName(file)}"));
        if (target is not null)
            await FillAsync(Field("Target directory"), target);
        await ClickAsync(Button("Preview"));
        await ClickAsync(Button("Restore"));
        await window.ResultAsync();
        await window.SeesAsync("Restored 1 file,");
    }

    private async Task PauseTheBackupAsync(Window window)
    {
        await window.GoAsync("/jobs", "Jobs");
        await _page.GetByRole(AriaRole.Link, new() { NameRegex = BackupJobName() }).First.ClickAsync();
        await window.PressAsync("Pause");
        await window.PressAsync("Next month"); // This month may have no run left.
        await window.SeesAsync("Runs marked as paused will not start");
        await window.KeepAsync("paused-job", wholePage: true);
        await window.GoAsync("/policies", "Policies");
        await Assertions.Expect(_page.Locator("td .badge")).ToHaveTextAsync("Paused");
        await window.PressAsync("Back up now");
        await window.SeesAsync("The run waits");
        await window.KeepAsync("paused-policy");
    }

    private async Task LoseTheVaultAsync(Window window)
    {
        Directory.Move(In(VaultName), In("away"));
        await window.GoAsync("/vaults/backups", "backups");
        await window.PressAsync("Test");
        await Assertions.Expect(_page.Locator("h1 + .badge")).ToHaveTextAsync("Unreachable");
        (string Path, string Text)[] pages =
        [
            ("vaults/backups", "Vault unreachable"),
            ("vaults", "Unreachable"),
            ("policies", "Vault unreachable"),
            ("policies/daily", "Vault unreachable"),
            ("items", "Vault unreachable"),
            ("", "Vault backups is unreachable."),
        ];
        foreach (var (path, text) in pages)
        {
            await window.LoadAsync($"/{path}");
            await window.SeesAsync(text);
            await window.KeepAsync($"unreachable-{path.Replace('/', '-')}");
        }

        Directory.Move(In("away"), In(VaultName));
    }

    [GeneratedRegex("^daily: .*data( on [a-z0-9-]+)?$")]
    private static partial Regex BackupJobName();

    private async Task UsePickersAndYamlAsync(Window window)
    {
        Directory.CreateDirectory(In("data/letters"));
        await window.GoAsync("/policies/daily", "daily");
        await window.PressAsync("Edit");
        await window.PressAsync("Browse…");
        await window.PressAsync("letters/");
        await window.SeesAsync("No subdirectories.");
        await window.PressAsync("Choose");
        await window.PressAsync("Choose…");
        await _page.GetByRole(AriaRole.Menuitem, new() { Name = "Every hour" }).ClickAsync();
        await window.SeesAsync("Next runs");
        await window.KeepAsync("first-run-policy", wholePage: true);

        await _page.GetByRole(AriaRole.Tab, new() { Name = "YAML" }).ClickAsync();
        var editor = _page.GetByLabel("Policy as YAML");
        foreach (var text in (string[])["kind: Policy", $"directory: {In("data/letters")}", "every 1h"])
            await Assertions.Expect(editor).ToContainTextAsync(text);
        await editor.FillAsync("{ kind: Policy, name: daily, vaultz: [backups] }");
        await window.SeesAsync("did you mean 'vaults'");
        await Assertions.Expect(Button("Apply")).ToBeDisabledAsync();
        await editor.FillAsync(
            "{ kind: Policy, name: daily, items: [{ directory: /srv/typed }], vaults: [backups], schedule: every 2h }"
        );
        await window.PressAsync("Apply");
        await window.HeadingAsync("daily");
        await window.SeesAsync("/srv/typed");
    }

    /// <summary>Runs the sheet's commands for a program, and returns where they restored to.</summary>
    private async Task<string> FollowSheetAsync(string sheet, string program)
    {
        var commands = sheet.Split($"With {program}:\n")[1].Split("\n\n")[0];
        var directory = Directory.CreateDirectory(In(program)).FullName;
        var start = new ProcessStartInfo("sh", ["-ec", commands]) { WorkingDirectory = directory };
        start.Environment["PATH"] = $"{Path.Join(DevService.Root(), "dist")}:/usr/bin:/bin";
        start.Environment["XDG_CACHE_HOME"] = directory;
        (await TestProcess.RunAsync(start)).Succeeded();
        return Path.Join(directory, "restored");
    }

    private Task ClickAsync(ILocator target)
    {
        _steps++;
        return target.ClickAsync();
    }

    private Task FillAsync(ILocator field, string text)
    {
        _steps++;
        return field.FillAsync(text);
    }

    private ILocator Button(string name) => _page.GetByRole(AriaRole.Button, new() { Name = name, Exact = true });

    private ILocator Field(string name) => _page.GetByRole(AriaRole.Textbox, new() { Name = name, Exact = true });

    private string In(string name) => Path.Join(_folder.Path, name);
}
