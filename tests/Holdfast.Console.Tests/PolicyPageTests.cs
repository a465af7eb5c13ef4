using Holdfast.Management.Tests.Service;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Holdfast.Console.Tests;

/// <summary>The page and the form of a policy. Each test has its own cluster.</summary>
[Collection(BrowserCollection.Name)]
[Tier(Tier.Integration), Area(Area.Management)]
public sealed class PolicyPageTests(Browser browser) : IAsyncLifetime
{
    private readonly PolicySite _site = new(browser);

    private Window Window => _site.Window;

    public Task InitializeAsync() => _site.InitializeAsync();

    public Task DisposeAsync() => _site.DisposeAsync();

    [ConsoleFact]
    [Slow]
    public async Task Three_actions_lead_from_a_failed_backups_alert_to_its_cause_and_a_new_run()
    {
        Directory.Move(_site.Data, $"{_site.Data}-away");
        await _site.RunAsync("backup", until: "failed");
        await Window.GoAsync("/alerts", "Alerts");
        var problem = Window.Control(AriaRole.Region, "Problem");
        var actions = new ActionCounter();

        await actions.ClickAsync(Window.Page.GetByRole(AriaRole.Link, new() { Name = "Open job" }).First);
        await actions.ClickAsync(Window.Control(AriaRole.Link, "daily"));
        await Expect(problem).ToContainTextAsync("does not exist");
        await Expect(problem).ToContainTextAsync("Next step: Fix the cause");
        await Expect(Window.Control(AriaRole.Region, "Items")).ToContainTextAsync(_site.Data);
        await Expect(Window.Control(AriaRole.Region, "Last runs")).ToContainTextAsync("Failed");
        await Window.CheckLayoutAsync("policy-failed");
        Directory.Move($"{_site.Data}-away", _site.Data);
        await actions.ClickAsync(Window.Control(AriaRole.Button, "Back up now"));

        await Expect(Window.Control(AriaRole.Region, "Last runs")).ToContainTextAsync("Completed");
        await Expect(problem).ToBeHiddenAsync();
        Assert.Equal(3, actions.Count);
        Assert.Empty(Window.Faults);
    }

    [ConsoleFact]
    [Slow]
    public async Task Four_actions_give_a_policy_a_copy_in_one_of_several_registered_vaults()
    {
        await using var annex = await KnownVault.CreateAsync(_site.Service, "annex");
        await using var cloud = await KnownVault.CreateAsync(_site.Service, "cloud");
        await _site.RunAsync("backup");
        await Window.GoAsync("/policies", "Policies");
        var dialog = Window.Page.GetByRole(AriaRole.Dialog);
        var actions = new ActionCounter();

        await actions.ClickAsync(Window.Control(AriaRole.Link, "daily"));
        await actions.ClickAsync(Window.Control(AriaRole.Button, "Add a copy…"));
        await actions.ClickAsync(dialog.GetByRole(AriaRole.Radio, new() { Name = "cloud" }));
        var add = dialog.GetByRole(AriaRole.Button, new() { Name = "Add copy" });
        await Expect(add).ToBeEnabledAsync();
        await Window.CheckLayoutAsync("policy-add-copy");
        await actions.ClickAsync(add);

        await Expect(Window.Control(AriaRole.Region, "Settings")).ToContainTextAsync("cloud");
        await _site.RunAsync("copy");
        Assert.Single(await cloud.ListAsync());
        Assert.Equal(4, actions.Count);
        Assert.Empty(Window.Faults);
    }

    [ConsoleFact(NeedsRoot = true)]
    [Slow]
    public async Task The_forms_defaults_are_valid_for_every_kind()
    {
        Dictionary<string, (string Field, string Text)[]> required = new()
        {
            ["Volume"] = [("Volume name", "*")],
            ["Shared volume"] = [("Shared volume name", "*")],
            ["Disk image"] = [("Path", $"{_site.Data}/file")],
            ["Entire node"] = [],
            ["Machine (bootable)"] = [],
            ["Cluster"] = [],
            ["Directory"] = [("Path", _site.Data)],
            ["Database"] = [("Database name", "orders"), ("Data directory", _site.Data), ("WAL archive", "/srv/wal")],
        };
        await Window.GoAsync("/new-policy", "New policy");
        await Window.Control(AriaRole.Textbox, "Name").FillAsync("gold");
        await Window.Control(AriaRole.Textbox, "Kind").ClickAsync();
        var offered = Window.Page.GetByRole(AriaRole.Option);
        await Expect(offered).ToHaveCountAsync(required.Count);
        await Window.Page.Keyboard.PressAsync("Escape");

        foreach (var (kind, fields) in required)
        {
            await ChooseAsync("Kind", kind);
            if (kind == "Database")
                await ChooseAsync("Server", "Another server");
            foreach (var (field, text) in fields)
                await Window.Page.GetByRole(AriaRole.Textbox, new() { Name = field }).FillAsync(text);
            await Window.Page.Locator("h1").ClickAsync();

            // Once the preview of this very draft has arrived, the button is enabled only if it has no problem.
            await Expect(Window.Page.GetByLabel("Loading preview")).ToHaveCountAsync(0);
            await Expect(Window.Control(AriaRole.Button, "Apply"), $"The defaults of {kind}").ToBeEnabledAsync();

            // One node without a spare disk has no shared volume to compile jobs for.
            await Expect(Window.Control(AriaRole.Region, "Preview"), $"The preview of {kind}")
                .ToContainTextAsync(kind == "Shared volume" ? "protects nothing" : "Backup of");
        }

        await Window.PressAsync("More options");
        await Expect(Window.Control(AriaRole.Textbox, "Recovery window")).ToHaveValueAsync("14d");
        await Expect(Window.Control(AriaRole.Textbox, "Undo period")).ToHaveValueAsync("7d");
        await Window.PressAsync("Apply");
        await Window.HeadingAsync("Policies");
        var saved = await _site.Service.Admin.GetAsync("policies/gold");
        Assert.Equal("/srv/wal", saved.GetProperty("things")[0].GetProperty("server").GetProperty("spool").GetString());
        Assert.Empty(Window.Faults);
    }

    [ConsoleFact]
    [Slow]
    public async Task The_hooks_of_the_form_run_around_a_backup()
    {
        var log = Path.Join(_site.Vault.Folder, "hooks");
        await Window.GoAsync("/policies/daily", "daily");
        await Window.PressAsync("Edit");
        await Window.Control(AriaRole.Textbox, "Pre-command").FillAsync($"echo before >> {log}");
        await Window.Control(AriaRole.Textbox, "Post-command").FillAsync($"echo $HOLDFAST_RESULT >> {log}");
        await Window.Control(AriaRole.Textbox, "Command timeout").FillAsync("soon");
        await Expect(Window.Control(AriaRole.Textbox, "Command timeout")).ToHaveAttributeAsync("aria-invalid", "true");
        await Window.Control(AriaRole.Textbox, "Command timeout").FillAsync("5m");
        await Window.PressAsync("Apply");
        await Window.HeadingAsync("daily");

        await Window.PressAsync("Back up now");

        await Expect(Window.Control(AriaRole.Region, "Last runs")).ToContainTextAsync("Completed");
        Assert.Equal("before\nok\n", await File.ReadAllTextAsync(log));
        Assert.Empty(Window.Faults);
    }

    [ConsoleFact]
    [Slow]
    public async Task The_preview_follows_the_exclusions_of_the_form()
    {
        await File.WriteAllBytesAsync($"{_site.Data}/large", new byte[4096]);
        await Window.GoAsync("/policies/daily/edit", "Edit daily");
        var preview = Window.Control(AriaRole.Region, "Preview");
        await Expect(preview).ToContainTextAsync("in 2 files");

        await Window.PressAsync("Other exclusions");
        await Window.Control(AriaRole.Textbox, "Largest file to include").FillAsync("1K");
        await Window.Control(AriaRole.Textbox, "Patterns that ignore case").FillAsync("*.iso");
        await Window.Page.Keyboard.PressAsync("Enter");

        await Expect(preview).ToContainTextAsync("in 1 file.");
        await Expect(preview).ToContainTextAsync("Case-insensitive pattern of item 1 '*.iso' matches nothing");
        await Window.CheckPageAsync("policy-exclusions");

        // The click itself adds this entry, by taking the focus from its field.
        await Window.Control(AriaRole.Textbox, "Marker files").FillAsync(".nobackup");
        await Window.PressAsync("Apply");
        await Window.HeadingAsync("daily");
        Assert.Contains(".nobackup", (await _site.Service.Admin.GetAsync("policies/daily")).GetRawText());
        Assert.Empty(Window.Faults);
    }

    private async Task ChooseAsync(string field, string option)
    {
        await Window.Control(AriaRole.Textbox, field).ClickAsync();
        await Window.Page.GetByRole(AriaRole.Option, new() { Name = option, Exact = true }).ClickAsync();
    }
}
