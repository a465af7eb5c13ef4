using System.Text.Json;
using Holdfast.Management.Tests.Service;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Holdfast.Console.Tests;

/// <summary>Each test has its own cluster, with one policy that has three snapshots.</summary>
[Collection(BrowserCollection.Name)]
[Tier(Tier.Integration), Area(Area.Management)]
public sealed class RetentionTests(Browser browser) : IAsyncLifetime
{
    private readonly PolicySite _site = new(browser);

    private Window Window => _site.Window;

    private ILocator Dialog => Window.Page.GetByRole(AriaRole.Dialog);

    public async Task InitializeAsync()
    {
        await _site.InitializeAsync();
        for (var run = 1; run <= 3; run++)
            await _site.RunAsync("backup");
    }

    public Task DisposeAsync() => _site.DisposeAsync();

    [ConsoleFact]
    [Slow]
    public async Task Lowering_retention_counts_what_goes_and_the_prune_lists_it_first()
    {
        await Window.GoAsync("/policies/daily/edit", "Edit daily");
        await Window.Control(AriaRole.Textbox, "Keep last").FillAsync("1");
        await Window.SeesAsync("will remove 2 restore points");
        await Window.CheckLayoutAsync("retention-form");
        await Window.PressAsync("Apply");
        await Expect(Dialog).ToContainTextAsync("2 restore points will expire in vault office");
        await Expect(Dialog).ToContainTextAsync("The oldest restore point that stays");
        await ConfirmAsync("retention-lower", "Apply");
        await Window.HeadingAsync("daily");

        await Window.LoadAsync($"/jobs/{await _site.JobAsync("prune")}");
        await Window.PressAsync("Run now");
        await Expect(Dialog.Locator("tbody tr")).ToHaveCountAsync(2);
        Assert.Equal(3, (await _site.Vault.ListAsync()).Count);
        await ConfirmAsync("retention-prune", "Run now");

        await Wait.ForValueAsync(_site.Vault.ListAsync, snapshots => snapshots.Count == 1);
        Assert.Empty(Window.Faults);
    }

    [ConsoleFact]
    [Slow]
    public async Task The_snapshots_of_a_deleted_policy_are_listed_and_can_be_adopted_or_expired()
    {
        await DeletePolicyAsync("daily");
        await _site.ApplyPolicyAsync("gold");
        await Window.GoAsync("/unmanaged-snapshots", "Unmanaged snapshots");
        await Expect(Window.Page.Locator("[data-label=Size]")).ToContainTextAsync("B");
        await Window.CheckLayoutAsync("retention-unmanaged");
        await Window.Page.GetByText("Adopt…").ClickAsync();
        await Expect(Dialog).ToContainTextAsync("Adopt 3 snapshots");
        await ConfirmAsync("retention-adopt", "Adopt");
        await Window.SeesAsync("Every snapshot of this cluster is under a retention rule.");

        await DeletePolicyAsync("gold");
        await Window.GoAsync("/unmanaged-snapshots", "Unmanaged snapshots");
        await Window.Page.GetByText("Expire…").ClickAsync();
        await Expect(Dialog).ToContainTextAsync("to the trash for 7d");
        await Dialog.GetByRole(AriaRole.Textbox).FillAsync(await Dialog.Locator("label .mono").InnerTextAsync());
        await ConfirmAsync("retention-expire", "Expire");

        await Window.SeesAsync("Forgot 3 snapshots");
        await Window.SeesAsync("Every snapshot of this cluster is under a retention rule.");
        Assert.Empty(Window.Faults);
    }

    [ConsoleFact]
    [Slow]
    public async Task A_renamed_policy_keeps_its_jobs_and_an_edited_job_waits_for_confirmation()
    {
        var job = await _site.JobAsync("prune");
        await Window.GoAsync("/policies/daily", "daily");
        await Window.PressAsync("Rename…");
        await Dialog.GetByRole(AriaRole.Textbox).FillAsync("documents");
        await ConfirmAsync("retention-rename", "Rename");
        await Window.HeadingAsync("documents");
        Assert.Equal(job, await _site.JobAsync("prune"));

        var declaration = await DeclarationAsync();
        await _site.Service.Admin.ApplyAsync(declaration.Replace("0 3 1 1 *", "0 4 1 1 *", StringComparison.Ordinal));
        await Window.PressAsync("Review and confirm…");
        await Expect(Dialog).ToContainTextAsync("0 4 1 1 *");
        await ConfirmAsync("retention-confirm", "Confirm");

        await Expect(Window.Page.GetByText("Changes that wait for confirmation")).ToBeHiddenAsync();
        Assert.Equal(declaration, await DeclarationAsync());
        Assert.Empty(Window.Faults);

        async Task<string> DeclarationAsync() =>
            TextOf(await _site.Service.Admin.GetAsync($"jobs/{job}"), "declaration");
    }

    [ConsoleFact]
    [Slow]
    public async Task Another_vault_at_a_new_location_is_used_only_once_it_is_accepted()
    {
        await using var other = await KnownVault.CreateAsync(_site.Service, "other");
        await Window.GoAsync("/vaults/office", "office");
        await Window.PressAsync("Edit…");
        await Dialog.GetByRole(AriaRole.Textbox, new() { Name = "Location" }).FillAsync(other.Location);
        await Expect(Dialog).ToContainTextAsync("must hold the same vault");
        await ConfirmAsync("retention-vault-location", "Save");

        var job = await _site.JobAsync("backup");
        await Window.LoadAsync($"/jobs/{job}");
        await Window.PressAsync("Run now");
        await Window.PressAsync("Accept this data…");
        Assert.Empty(await other.ListAsync());
        await Dialog.GetByRole(AriaRole.Textbox).FillAsync(job);
        await ConfirmAsync("retention-vault-accept", "Accept this data");

        await _site.RunAsync("backup");
        Assert.NotEmpty(await other.ListAsync());
        Assert.Empty(Window.Faults);
    }

    [ConsoleFact]
    [Slow]
    public async Task The_loss_of_a_snapshot_is_accepted_from_its_gap()
    {
        await _site.RunAsync("backup");
        await Window.GoAsync("/items", "Items");
        await Expect(Window.Page.GetByText($"{_site.Vault.Folder}/data").First).ToBeVisibleAsync();
        var newest = (await _site.Vault.ListAsync())[0].GetProperty("id").GetString();
        File.Delete(Path.Join(_site.Vault.Location, "snapshots", newest));

        await Window.LoadAsync("/items");
        await Window.PressAsync("Accept the loss…");
        await Expect(Dialog).ToContainTextAsync($"Snapshot {newest![..8]}");
        await ConfirmAsync("retention-accept-loss", "Accept");

        await Expect(Window.Page.GetByText("Accept the loss…")).ToBeHiddenAsync();
        Assert.Empty(Window.Faults);
    }

    [ConsoleFact]
    [Slow]
    public async Task A_suspect_change_is_accepted_from_its_gap()
    {
        await _site.BackUpSuspectChangeAsync();

        await Window.GoAsync("/items", "Items");
        await Window.PressAsync("Accept the change…");
        await Expect(Dialog).ToContainTextAsync("The next prune of vault office will remove");
        await ConfirmAsync("retention-accept-change", "Accept");

        await Expect(Window.Page.GetByText("Accept the change…")).ToBeHiddenAsync();
        Assert.Empty(Window.Faults);
    }

    [ConsoleFact]
    [Slow]
    public async Task A_copy_is_added_in_the_form()
    {
        await using var other = await KnownVault.CreateAsync(_site.Service, "other");
        await Window.GoAsync("/policies/daily/edit", "Edit daily");

        await Window.Control(AriaRole.Textbox, "Copy to").PressAsync("ArrowDown");
        await Window.Page.GetByRole(AriaRole.Option, new() { Name = "other" }).ClickAsync();
        await Window.Page.Keyboard.PressAsync("Escape");
        await Window.CheckLayoutAsync("policy-copies");
        await Window.PressAsync("Apply");
        await Window.HeadingAsync("daily");

        await _site.RunAsync("copy");
        Assert.Equal(3, (await other.ListAsync()).Count);
        Assert.Empty(Window.Faults);
    }

    [ConsoleFact]
    [Slow]
    public async Task The_alert_of_a_deleted_job_is_shown_as_deleted()
    {
        await _site.Service.Admin.ApplyAsync(
            $$"""
            { kind: Job, name: broken, run: command, user: {{Environment.UserName}}, command: [/bin/false],
              retries: { permanent: "0", transient: "0" } }
            """
        );
        await _site.Service.Admin.SetAsync(HttpMethod.Post, "jobs/broken/run");
        await WaitForAlertAsync("open");

        await _site.Service.Admin.SetAsync(HttpMethod.Delete, "roles/broken");

        await WaitForAlertAsync("closed");
        await Window.GoAsync("/alerts?state=closed", "Alerts");
        var row = Window.Page.GetByRole(AriaRole.Row).Filter(new() { HasText = "broken" });
        await Expect(row.Locator("[data-label=State]")).ToHaveTextAsync("Deleted");

        Task WaitForAlertAsync(string state) =>
            Wait.ForValueAsync(
                () => _site.Service.Admin.GetAsync($"alerts?state={state}&subject=job:broken"),
                page => page.GetProperty("items").GetArrayLength() > 0
            );
    }

    private static string TextOf(JsonElement element, string key) => element.GetProperty(key).GetString()!;

    private async Task DeletePolicyAsync(string name)
    {
        await Window.GoAsync($"/policies/{name}", name);
        await Window.PressAsync("Delete");
        await Expect(Dialog.Locator("[data-label=Snapshots]")).ToHaveTextAsync("3");
        await Dialog.GetByRole(AriaRole.Textbox).FillAsync(name);
        await ConfirmAsync("retention-delete", "Delete");
        await Window.HeadingAsync("Policies");
    }

    private async Task ConfirmAsync(string screenshot, string verb)
    {
        var button = Dialog.GetByRole(AriaRole.Button, new() { Name = verb, Exact = true });
        await Expect(button).ToBeEnabledAsync();
        await Window.CheckLayoutAsync(screenshot);
        await button.ClickAsync();
        await Expect(Dialog).ToBeHiddenAsync();
    }
}
