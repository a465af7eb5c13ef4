using Holdfast.Management.Tests.Service;
using Microsoft.Playwright;

namespace Holdfast.Console.Tests;

/// <summary>What administrators do, in a browser.</summary>
[Collection(BrowserCollection.Name)]
[Tier(Tier.Integration), Area(Area.Management)]
public sealed class StepTests(Browser browser)
{
    [ConsoleFact]
    public async Task Who_has_a_password_that_serves_once_chooses_their_own()
    {
        var made = await browser.Service.Admin.SetAsync(HttpMethod.Put, "people/anna", new { level = "viewer", oneTimePassword = true });
        await using var window = await browser.OpenAsync();
        await window.LoadAsync("/");
        await window.Page.Locator("input[name=username]").FillAsync("anna");
        await window.Page.Locator("input[name=password]").FillAsync(made.GetProperty("oneTimePassword").GetString()!);

        await window.PressAsync("Sign in");
        await window.Page.Locator("input[name=new-password]").FillAsync("a quiet harbour at night");
        await window.Page.Locator("input[name=new-password-again]").FillAsync("a quiet harbour at night");
        await window.PressAsync("Sign in");

        await window.HeadingAsync("Overview");
    }

    [ConsoleFact]
    public async Task Everybody_changes_their_own_password()
    {
        await browser.Service.Admin.SetAsync(HttpMethod.Put, "people/paula", new { level = "viewer", password = "only looking, thank you" });
        await using var window = await browser.OpenAsync();
        await window.SignInAsync("paula", "only looking, thank you");

        await window.PressAsync("Signed in as paula");
        await window.Page.GetByRole(AriaRole.Menuitem, new() { Name = "Change password…" }).ClickAsync();
        await window.Page.Locator("input[name=password]").FillAsync("only looking, thank you");
        await window.Page.Locator("input[name=new-password]").FillAsync("a quiet harbour at night");
        await window.Page.Locator("input[name=new-password-again]").FillAsync("a quiet harbour at night");
        await window.KeepAsync("change-password");
        Assert.Empty(await window.AxeFaultsAsync());
        await window.PressAsync("Change");
        await window.SeesAsync("Password changed.");

        await using var other = await browser.OpenAsync();
        await other.SignInAsync("paula", "a quiet harbour at night");
        Assert.Empty(window.Faults);
    }

    [ConsoleFact]
    public async Task Of_two_who_change_a_vault_the_second_is_told_to_look_again()
    {
        var api = browser.Service.Admin;
        await api.SetAsync(HttpMethod.Put, "vaults/loft", new { location = "/srv/loft", passwordFile = "/etc/loft.key" });
        await using var window = await browser.SignedInAsync();
        await window.GoAsync("/vaults", "Vaults");
        await window.PressAsync("Edit loft");
        await window.Page.GetByRole(AriaRole.Textbox, new() { Name = "Location" }).FillAsync("/srv/second");
        await api.SetAsync(HttpMethod.Put, "vaults/loft", new { location = "/srv/first", passwordFile = "/etc/loft.key" });

        await window.PressAsync("Save");

        await window.SeesAsync("Another user changed vault loft since you loaded it.");
        await window.KeepAsync("changed-meanwhile");
        Assert.Contains((await api.GetAsync("vaults")).EnumerateArray(), vault => vault.GetProperty("location").GetString() == "/srv/first");
        Assert.Empty(window.Faults);
    }

    [ConsoleFact]
    public async Task A_viewer_is_offered_nothing_that_changes_anything()
    {
        await browser.Service.Admin.SetAsync(HttpMethod.Put, "people/victor", new { level = "viewer", password = "only looking, thank you" });
        await using var window = await browser.OpenAsync();
        await window.SignInAsync("victor", "only looking, thank you");

        await window.GoAsync("/roles/management", "management");

        await window.SeesAsync("Standby nodes");
        Assert.Equal(0, await window.Page.GetByRole(AriaRole.Button, new() { NameRegex = new("^(Move|Stop|Start|Edit|Delete|Maintenance|Rehearse|Add resource)") }).CountAsync());
        await window.PressAsync("Search names");
        await window.Page.GetByRole(AriaRole.Combobox).FillAsync("Users and API tokens");
        await Assertions.Expect(window.Page.GetByRole(AriaRole.Dialog).GetByRole(AriaRole.Status)).ToHaveTextAsync("0 matches.");
    }

    [ConsoleFact]
    [Slow]
    public async Task An_administrator_sets_a_node_and_a_viewer_sees_it_and_can_change_nothing()
    {
        var node = (await browser.Service.Admin.GetAsync("nodes"))[0].GetProperty("name").GetString()!;
        await using (var window = await browser.SignedInAsync())
        {
            await window.GoAsync($"/nodes/{node}", node);
            var jobs = window.Page.GetByLabel("Concurrent jobs");
            await Assertions.Expect(jobs).ToHaveAttributeAsync("placeholder", "any number");
            await jobs.FillAsync("0");
            await window.SeesAsync("A whole number from 1 to 100.");
            await Assertions.Expect(window.Page.GetByRole(AriaRole.Button, new() { Name = "Save", Exact = true })).ToBeDisabledAsync();
            await jobs.FillAsync("2");
            await window.Page.GetByLabel("Bandwidth limit per run").FillAsync("10M");
            await window.PressAsync("Save");
            await window.SeesAsync($"Node {node} was updated: jobs 2 (was default)");
            await Assertions.Expect(window.Page.GetByLabel("Bandwidth limit per run")).ToHaveValueAsync("10MiB");
            await window.KeepAsync("node-settings");
        }

        await browser.Service.Admin.SetAsync(HttpMethod.Put, "people/vera", new { level = "viewer", password = "only looking, thank you" });
        await using (var window = await browser.OpenAsync())
        {
            await window.SignInAsync("vera", "only looking, thank you");
            await window.GoAsync($"/nodes/{node}", node);
            await Assertions.Expect(window.Page.GetByLabel("Concurrent jobs")).ToHaveValueAsync("2");
            await Assertions.Expect(window.Page.GetByLabel("Concurrent jobs")).Not.ToBeEditableAsync();
            Assert.Equal(0, await window.Page.GetByRole(AriaRole.Button, new() { Name = "Save", Exact = true }).CountAsync());
        }

        await browser.Service.Admin.PutAsync($"nodes/{node}/settings", new { });
    }

    [ConsoleFact]
    public async Task A_role_is_made_step_by_step_stopped_started_and_deleted_by_its_name()
    {
        await using var window = await browser.SignedInAsync();
        var page = window.Page;
        await window.GoAsync("/new-role", "New role");

        await page.GetByRole(AriaRole.Textbox, new() { Name = "Name", Exact = true }).FillAsync("napper");
        await window.PressAsync("Next");
        await window.PressAsync("Add resource…");
        await page.GetByRole(AriaRole.Textbox, new() { Name = "Name", Exact = true }).FillAsync("nap");
        await page.GetByLabel("Command").FillAsync("/bin/sleep infinity");
        await page.GetByLabel("Run as user").FillAsync(Environment.UserName);
        await window.PressAsync("Add");
        await window.PressAsync("Next");
        await window.SeesAsync("+ ");
        await window.KeepAsync("role-summary");
        await window.PressAsync("Apply");
        await window.HeadingAsync("napper");
        await Assertions.Expect(page.Locator("h1 + .badge")).ToHaveTextAsync("Online");
        await Assertions.Expect(page.GetByRole(AriaRole.Button, new() { Name = "Move…" })).ToHaveCountAsync(0); // There is one node.
        await window.PressAsync("Stop");
        await page.GetByRole(AriaRole.Dialog).GetByRole(AriaRole.Button, new() { Name = "Stop" }).ClickAsync();
        await Assertions.Expect(page.Locator("h1 + .badge")).ToHaveTextAsync("Offline");
        await window.PressAsync("Start");
        await Assertions.Expect(page.Locator("h1 + .badge")).ToHaveTextAsync("Online");
        await window.PressAsync("Delete");
        var delete = page.GetByRole(AriaRole.Dialog).GetByRole(AriaRole.Button, new() { Name = "Delete" });
        await Assertions.Expect(delete).ToBeDisabledAsync();
        await page.GetByRole(AriaRole.Dialog).GetByRole(AriaRole.Textbox).FillAsync("napper");
        await delete.ClickAsync();

        await window.HeadingAsync("Roles");
        Assert.Empty(window.Faults);
    }

    [ConsoleFact]
    [Slow]
    public async Task What_needs_a_second_person_is_asked_for_by_one_and_approved_by_another()
    {
        const string Password = "four eyes see more";
        var api = browser.Service.Admin;
        await api.SetAsync(HttpMethod.Put, "people/second", new { level = "admin", password = Password });
        await api.SetAsync(HttpMethod.Put, "vaults/cellar", new { location = "/srv/cellar", passwordFile = "/etc/cellar.key" });
        await using var window = await browser.SignedInAsync();
        await window.GoAsync("/settings", "Settings");
        await window.Page.GetByLabel("Unregister a vault").CheckAsync();
        await window.PressAsync("Save");
        await window.SeesAsync("secondPerson.acts none → vault.delete");
        await window.GoAsync("/vaults", "Vaults");
        await window.Page.GetByRole(AriaRole.Button, new() { Name = "Unregister cellar" }).ClickAsync();
        var dialog = window.Page.GetByRole(AriaRole.Dialog);
        await Assertions.Expect(dialog.GetByText("only after a second administrator approves")).ToBeVisibleAsync();
        await dialog.GetByRole(AriaRole.Textbox).First.FillAsync("cellar");
        await dialog.GetByLabel("Reason for the request").FillAsync("It was flooded");
        await dialog.GetByRole(AriaRole.Button, new() { NameRegex = new("^Request approval: ") }).ClickAsync();
        await window.SeesAsync("Not executed yet");
        await window.GoAsync("/approvals", "Approvals");
        await window.SeesAsync("It was flooded");
        Assert.Equal(0, await window.Page.GetByRole(AriaRole.Button, new() { NameRegex = new("^Approve") }).CountAsync());

        await using var other = await browser.OpenAsync();
        await other.SignInAsync("second", Password);
        await other.Page.GetByRole(AriaRole.Link, new() { Name = "Review" }).ClickAsync();
        await other.HeadingAsync("Approvals");
        await other.KeepAsync("approvals");
        Assert.Empty(await other.AxeFaultsAsync());
        await other.Page.GetByRole(AriaRole.Button, new() { NameRegex = new("^Approve: ") }).ClickAsync();
        await other.Page.GetByRole(AriaRole.Dialog).GetByRole(AriaRole.Button, new() { Name = "Approve", Exact = true }).ClickAsync();

        await other.SeesAsync("Vault cellar unregistered");
        await Assertions.Expect(window.Page.GetByText("Done").First).ToBeVisibleAsync(new() { Timeout = 30_000 }); // It came to whoever asked by itself.
        Assert.Empty(window.Faults);
        Assert.Empty(other.Faults);
        var off = await api.SetAsync(HttpMethod.Put, "settings", new { });
        using var second = new Management.Tests.Service.ApiClient(browser.Service.Address);
        await second.SignInAsync("second", Password);
        await second.SetAsync(HttpMethod.Post, $"approvals/{off.GetProperty("approval").GetProperty("id").GetString()}/approve", new { digest = off.GetProperty("approval").GetProperty("digest").GetString() });
    }

    [ConsoleFact]
    [Slow]
    public async Task A_token_is_limited_to_areas_and_the_list_shows_them()
    {
        await using var window = await browser.SignedInAsync();
        var page = window.Page;
        await window.GoAsync("/people", "Users and API tokens");
        await window.PressAsync("New token…");
        await page.GetByRole(AriaRole.Textbox, new() { Name = "Name" }).FillAsync("prometheus");
        await page.Locator(".mantine-MultiSelect-input").First.ClickAsync(); // The field inside has no size until something is typed.
        await page.GetByRole(AriaRole.Option, new() { NameRegex = new("^metrics") }).ClickAsync();
        await page.Keyboard.PressAsync("Escape");
        await window.KeepAsync("token-areas");
        Assert.Empty(await window.AxeFaultsAsync());
        await window.PressAsync("Create");

        var row = page.GetByRole(AriaRole.Row).Filter(new() { HasText = "prometheus" });
        await Assertions.Expect(row.GetByText("metrics", new() { Exact = true })).ToBeVisibleAsync();
        Assert.Empty(window.Faults);
    }

    [ConsoleFact]
    [Slow]
    public async Task A_policy_is_shown_with_its_jobs_before_it_is_applied()
    {
        await browser.Service.Admin.SetAsync(HttpMethod.Put, "vaults/shed", new { location = "/srv/shed", passwordFile = "/etc/shed.key" }); // An only vault is preselected.
        await browser.Service.Admin.SetAsync(HttpMethod.Put, "vaults/attic", new { location = Path.Combine(browser.Service.State, "attic"), passwordFile = Path.Combine(browser.Service.State, "attic.key") });
        await using var window = await browser.SignedInAsync();
        var page = window.Page;
        await window.GoAsync("/new-policy", "New policy");
        await window.PressAsync("More options");
        var apply = page.GetByRole(AriaRole.Button, new() { Name = "Apply", Exact = true });

        await page.GetByRole(AriaRole.Textbox, new() { Name = "Name", Exact = true }).FillAsync("letters");
        await page.GetByRole(AriaRole.Textbox, new() { Name = "Path" }).FillAsync("relative/path");
        await page.Locator(".mantine-MultiSelect-input").First.ClickAsync(); // The field inside has no size until something is typed.
        await page.GetByRole(AriaRole.Option, new() { Name = "attic" }).ClickAsync();
        await page.Keyboard.PressAsync("Escape");
        await window.SeesAsync("Path of item 1");
        await Assertions.Expect(apply).ToBeDisabledAsync();
        await page.GetByRole(AriaRole.Textbox, new() { Name = "Path" }).FillAsync(browser.Service.State);
        await Assertions.Expect(page.GetByLabel("Policy jobs, table")).ToBeVisibleAsync();
        await window.SeesAsync("include vault attic");
        await window.KeepAsync("policy-preview");
        await apply.ClickAsync();

        await window.HeadingAsync("Policies");
        await Assertions.Expect(page.GetByRole(AriaRole.Link, new() { Name = "letters" })).ToBeVisibleAsync();
        Assert.Empty(window.Faults);
    }

    [ConsoleFact]
    public async Task A_job_is_run_and_watched_to_its_end()
    {
        await browser.Service.Admin.ApplyAsync($"kind: Job\nname: hello\nrun: command\nuser: {Environment.UserName}\ncommand: [/bin/sh, -c, \"echo '##holdfast progress 50 100 half'; sleep 2\"]\n");
        await using var window = await browser.SignedInAsync();
        await window.GoAsync("/jobs/hello", "hello");

        await window.PressAsync("Run now");

        await Assertions.Expect(window.Page.Locator("h1 + .badge")).ToHaveTextAsync("Running");
        await Assertions.Expect(window.Page.GetByLabel("Recent runs, table").GetByText("Completed")).ToBeVisibleAsync(new() { Timeout = 90_000 });
    }

    [ConsoleFact]
    public async Task A_run_is_cancelled_from_its_own_page()
    {
        await browser.Service.Admin.ApplyAsync($"kind: Job\nname: endless\nrun: command\nuser: {Environment.UserName}\ncommand: [/bin/sleep, \"600\"]\n");
        var run = (await browser.Service.Admin.SetAsync(HttpMethod.Post, "jobs/endless/run")).GetProperty("run").GetString();
        await using var window = await browser.SignedInAsync();
        await window.LoadAsync($"/operations/endless%3A{run}");
        var cancel = window.Page.GetByRole(AriaRole.Button, new() { Name = "Cancel run" });

        await cancel.ClickAsync();
        await window.Page.GetByRole(AriaRole.Dialog).Locator(cancel).ClickAsync();

        await Assertions.Expect(window.Page.Locator("h1 + .badge")).ToHaveTextAsync("Cancelled");
        await Assertions.Expect(cancel).ToHaveCountAsync(0);
    }

    [ConsoleFact]
    [Slow]
    public async Task Forms_warn_before_anything_is_entered_in_vain()
    {
        await using var window = await browser.SignedInAsync();
        await window.GoAsync("/machines", "Machines");
        await window.PressAsync("Add machine");
        await window.SeesAsync("Machines cannot join a single-node cluster");

        var folder = Directory.CreateDirectory(Path.Join(browser.Service.State, "occupied")).FullName;
        await File.WriteAllTextAsync(Path.Join(folder, "letter.txt"), "");
        await window.GoAsync("/vaults", "Vaults");
        await window.PressAsync("Add vault…");
        await window.Page.GetByRole(AriaRole.Textbox, new() { Name = "Location" }).FillAsync(folder);
        await window.SeesAsync("This directory is not empty");
        await window.KeepAsync("vault-occupied");
    }

    [ConsoleFact]
    [Slow]
    public async Task A_file_is_found_in_a_snapshot_and_brought_back()
    {
        var contents = await browser.ContentsAsync();
        await using var window = await browser.SignedInAsync();
        var page = window.Page;
        await window.GoAsync("/snapshots", "Snapshots");
        await window.PressAsync("Find a file…");
        if ((await browser.Service.Admin.GetAsync("vaults")).GetArrayLength() > 1)
            await ChooseAsync(page, "Vault", "archive");
        await page.GetByRole(AriaRole.Textbox, new() { Name = "Name", Exact = true }).FillAsync("register*");
        await window.PressAsync("Find");
        await Assertions.Expect(page.GetByLabel("Files matching register*, table").GetByText(Contents.Register).First).ToBeVisibleAsync();
        await window.KeepAsync("find");
        Assert.Empty(await window.AxeFaultsAsync());
        await page.GetByRole(AriaRole.Link, new() { Name = $"Restore {Contents.Register} from" }).First.ClickAsync();

        await Assertions.Expect(page.GetByLabel($"Restore {Contents.Register}")).ToBeCheckedAsync();
        var target = Path.Combine(browser.Service.State, "restored");
        await window.PreviewAsync(target, "Restores 1 file");
        await window.PressAsync("Restore");

        await window.ResultAsync();
        await window.GoAsync("/policies/library", "library");
        await page.GetByLabel($"Restore {contents.Papers}").ClickAsync();
        await Assertions.Expect(window.RestoreItem(contents.Papers)).ToBeVisibleAsync();
        Assert.Equal("Run 1\n", await File.ReadAllTextAsync(Path.Join(target, contents.Papers, Contents.Register)));
        Assert.Empty(window.Faults);
    }

    [ConsoleFact]
    [Slow]
    public async Task A_vault_is_made_shown_what_rules_would_forget_given_a_password_and_a_file_out_of_it_downloaded()
    {
        var state = browser.Service.State;
        await File.WriteAllTextAsync(Path.Combine(state, "pantry.key"), "for the pantry");
        await using var window = await browser.SignedInAsync();
        var page = window.Page;
        await window.GoAsync("/vaults", "Vaults");
        await window.PressAsync("Add vault…");
        var dialog = page.GetByRole(AriaRole.Dialog);
        await dialog.GetByRole(AriaRole.Textbox, new() { Name = "Name" }).FillAsync("pantry");
        await dialog.GetByRole(AriaRole.Textbox, new() { Name = "Location" }).FillAsync(Path.Combine(state, "pantry"));
        await dialog.GetByLabel("In a file on the nodes").CheckAsync();
        await dialog.GetByRole(AriaRole.Textbox, new() { Name = "Password file" }).FillAsync(Path.Combine(state, "pantry.key"));
        await dialog.GetByRole(AriaRole.Button, new() { Name = "Create" }).ClickAsync();
        await window.SeesAsync("Vault pantry created");
        foreach (var content in (string[])["flour", "flour and sugar"])
        {
            await File.WriteAllTextAsync(Path.Combine(state, "list.txt"), content);
            (await TestProcess.RunAsync(Path.Combine(DevService.Root(), "dist", "holdfast"), ["backup", Path.Combine(state, "list.txt"), "--vault", Path.Combine(state, "pantry"), "--password-file", Path.Combine(state, "pantry.key")])).Succeeded();
        }

        await window.GoAsync("/vaults/pantry", "pantry");
        await window.PressAsync("Apply retention…");
        var forget = dialog.GetByRole(AriaRole.Button, new() { Name = "Forget", Exact = true });
        await dialog.GetByLabel("Keep last").FillAsync("1");
        await Assertions.Expect(forget).ToBeDisabledAsync();
        await dialog.GetByRole(AriaRole.Button, new() { Name = "Dry run" }).ClickAsync();
        await Assertions.Expect(dialog.GetByText("1 of 2 snapshots would be forgotten.")).ToBeVisibleAsync();
        await Assertions.Expect(forget).ToBeEnabledAsync();
        await window.KeepAsync("vault-forget");
        Assert.Empty(await window.AxeFaultsAsync());
        await dialog.GetByLabel("Keep last").FillAsync("2");
        await Assertions.Expect(forget).ToBeDisabledAsync(); // Other rules than those that were looked at.
        await dialog.GetByRole(AriaRole.Button, new() { Name = "Cancel" }).ClickAsync();

        await window.PressAsync("Add password…");
        await dialog.GetByLabel("New password").FillAsync("in the safe");
        await dialog.GetByLabel("Confirm password").FillAsync("in the safe");
        await dialog.GetByRole(AriaRole.Button, new() { Name = "Add", Exact = true }).ClickAsync();
        await Assertions.Expect(page.GetByText("Additional key")).ToBeVisibleAsync();

        await window.GoAsync("/find?vault=pantry&pattern=list.txt", "Find a file");
        var download = await page.RunAndWaitForDownloadAsync(() => page.GetByRole(AriaRole.Link, new() { Name = "Download list.txt" }).First.ClickAsync());
        Assert.StartsWith("flour", await File.ReadAllTextAsync(await download.PathAsync()), StringComparison.Ordinal);
        Assert.Equal("list.txt", download.SuggestedFilename);

        await window.GoAsync("/vaults/pantry", "pantry");
        await window.PressAsync("Check…");
        await dialog.GetByLabel("All data").CheckAsync();
        await dialog.GetByRole(AriaRole.Button, new() { Name = "Check", Exact = true }).ClickAsync();
        await Assertions.Expect(page.Locator("h1 + .badge")).ToHaveTextAsync("Completed", new() { Timeout = 90_000 });
        Assert.Empty(window.Faults);
    }

    [ConsoleFact]
    [Slow]
    public async Task A_snapshot_is_put_on_hold_released_forgotten_by_its_name_and_brought_back()
    {
        await using var vault = await KnownVault.CreateAsync(browser.Service, "shelf");
        await vault.RunAsync("backup", Path.Combine(vault.Folder, "key"));
        await vault.ListAsync();
        await using var window = await browser.SignedInAsync();
        var page = window.Page;
        await window.GoAsync("/snapshots", "Snapshots");
        await ChooseAsync(page, "Vault", vault.Name);

        await ActAsync("Place legal hold…", "Place legal hold", typed: false);
        await SeesAsync("Held");
        await ActAsync("Release hold…", "Release hold", typed: true);
        await SeesAsync("Complete");
        await ActAsync("Forget…", "Forget", typed: true);
        await SeesAsync("Forgotten");
        Assert.Equal(0, await page.GetByRole(AriaRole.Link, new() { NameRegex = new("^Restore from") }).CountAsync());
        await ActAsync("Undelete…", "Undelete", typed: false);
        await SeesAsync("Complete");
        Assert.Empty(window.Faults);

        async Task ActAsync(string item, string verb, bool typed)
        {
            var short8 = (await vault.CatalogueAsync())[0].GetProperty("id").GetString()![..8];
            await page.GetByRole(AriaRole.Button, new() { Name = $"Actions for {short8}" }).ClickAsync();
            await page.GetByRole(AriaRole.Menuitem, new() { Name = item }).ClickAsync();
            var dialog = page.GetByRole(AriaRole.Dialog);
            if (typed) await dialog.GetByRole(AriaRole.Textbox, new() { NameRegex = new("^Type") }).FillAsync(verb.Split(' ')[0].ToLowerInvariant());
            await window.KeepAsync("snapshot-" + verb.ToLowerInvariant().Replace(' ', '-'));
            await dialog.GetByRole(AriaRole.Button, new() { Name = verb, Exact = true }).ClickAsync();
            await Assertions.Expect(dialog).ToBeHiddenAsync();
        }

        Task SeesAsync(string status) => Assertions.Expect(page.GetByLabel("Snapshots, table").Locator(".badge").First).ToHaveTextAsync(status);
    }

    private static async Task ChooseAsync(IPage page, string field, string option)
    {
        await page.GetByRole(AriaRole.Textbox, new() { Name = field, Exact = true }).ClickAsync();
        await page.GetByRole(AriaRole.Option, new() { Name = option }).First.ClickAsync();
    }

    [ConsoleFact]
    [Slow]
    public async Task What_was_typed_outlives_the_session()
    {
        await using var window = await browser.SignedInAsync();
        await window.GoAsync("/new-role", "New role");
        await window.Page.GetByRole(AriaRole.Textbox, new() { Name = "Name", Exact = true }).FillAsync("half-written");
        await window.Page.Context.ClearCookiesAsync();

        var dialog = window.Page.GetByRole(AriaRole.Dialog);
        await Assertions.Expect(dialog).ToBeVisibleAsync(); // The next question that the page asks is refused.
        await dialog.Locator("input[name=password]").FillAsync(Management.Tests.Service.DevService.AdminPassword);
        await dialog.GetByRole(AriaRole.Button, new() { Name = "Sign in" }).ClickAsync();

        await Assertions.Expect(dialog).ToBeHiddenAsync();
        await Assertions.Expect(window.Page.GetByRole(AriaRole.Textbox, new() { Name = "Name", Exact = true })).ToHaveValueAsync("half-written");
    }

    [ConsoleFact]
    public async Task Text_with_markup_in_it_stays_text()
    {
        const string Markup = "<img src=x onerror=\"document.title='taken'\"><script>document.title='taken'</script>";
        await browser.Service.Admin.ApplyAsync($"kind: Job\nname: marked\nrun: command\nuser: {Environment.UserName}\ncommand: [/bin/true]\n");
        await browser.Service.Admin.SetAsync(HttpMethod.Post, "jobs/marked/pause", new { reason = Markup });
        await browser.Service.Admin.SetAsync(HttpMethod.Post, "cluster/maintenance", new { seconds = 120, reason = Markup });
        await using var window = await browser.SignedInAsync();

        foreach (var (path, title) in ((string, string)[])[("/jobs", "Jobs"), ("/cluster", "Topology"), ("/jobs/marked", "marked"), ("/", "Overview")]) await MarkupIsTextAsync(window, path, title, Markup);
        await browser.Service.Admin.SetAsync(HttpMethod.Delete, "cluster/maintenance");

        Assert.Empty(window.Faults);
    }

    private static async Task MarkupIsTextAsync(Window window, string path, string title, string markup)
    {
        await window.GoAsync(path, title);
        await window.SeesAsync(markup[..10]);
        Assert.Equal(0, await window.Page.Locator("main img[src=x]").CountAsync());
        Assert.DoesNotContain("taken", await window.Page.TitleAsync());
    }
}
