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
    private readonly DevService _service = new();
    private KnownVault _vault = null!;
    private Window _window = null!;

    private ILocator Dialog => _window.Page.GetByRole(AriaRole.Dialog);

    public async Task InitializeAsync()
    {
        await _service.InitializeAsync();
        _vault = await KnownVault.CreateAsync(_service, "office");
        await File.WriteAllTextAsync($"{Directory.CreateDirectory($"{_vault.Folder}/data")}/file", "saved");
        await ApplyPolicyAsync("daily");
        for (var run = 1; run <= 3; run++)
            await RunAsync("backup");
        _window = await browser.OpenAsync(_service);
        await _window.SignInAsync("admin", DevService.AdminPassword);
    }

    public async Task DisposeAsync()
    {
        await _window.DisposeAsync();
        await _vault.DisposeAsync();
        await _service.DisposeAsync();
    }

    [ConsoleFact]
    [Slow]
    public async Task Lowering_retention_counts_what_goes_and_the_prune_lists_it_first()
    {
        await _window.GoAsync("/policies/daily", "daily");
        await _window.Control(AriaRole.Textbox, "Keep last").FillAsync("1");
        await _window.SeesAsync("will remove 2 restore points");
        await _window.CheckLayoutAsync("retention-form");
        await _window.PressAsync("Apply");
        await Expect(Dialog).ToContainTextAsync("2 restore points will expire in vault office");
        await Expect(Dialog).ToContainTextAsync("The oldest restore point that stays");
        await ConfirmAsync("retention-lower", "Apply");
        await _window.HeadingAsync("Policies");

        await _window.LoadAsync($"/jobs/{await JobAsync("prune")}");
        await _window.PressAsync("Run now");
        await Expect(Dialog.Locator("tbody tr")).ToHaveCountAsync(2);
        Assert.Equal(3, (await _vault.ListAsync()).Count);
        await ConfirmAsync("retention-prune", "Run now");

        await Wait.ForValueAsync(_vault.ListAsync, snapshots => snapshots.Count == 1);
        Assert.Empty(_window.Faults);
    }

    [ConsoleFact]
    [Slow]
    public async Task The_snapshots_of_a_deleted_policy_are_listed_and_can_be_adopted_or_expired()
    {
        await DeletePolicyAsync("daily");
        await ApplyPolicyAsync("gold");
        await _window.GoAsync("/unmanaged-snapshots", "Unmanaged snapshots");
        await Expect(_window.Page.Locator("[data-label=Size]")).ToContainTextAsync("B");
        await _window.CheckLayoutAsync("retention-unmanaged");
        await _window.Page.GetByText("Adopt…").ClickAsync();
        await Expect(Dialog).ToContainTextAsync("Adopt 3 snapshots");
        await ConfirmAsync("retention-adopt", "Adopt");
        await _window.SeesAsync("Every snapshot of this cluster is under a retention rule.");

        await DeletePolicyAsync("gold");
        await _window.GoAsync("/unmanaged-snapshots", "Unmanaged snapshots");
        await _window.Page.GetByText("Expire…").ClickAsync();
        await Expect(Dialog).ToContainTextAsync("to the trash for 7d");
        await Dialog.GetByRole(AriaRole.Textbox).FillAsync(await Dialog.Locator("label .mono").InnerTextAsync());
        await ConfirmAsync("retention-expire", "Expire");

        await _window.SeesAsync("Forgot 3 snapshots");
        await _window.SeesAsync("Every snapshot of this cluster is under a retention rule.");
        Assert.Empty(_window.Faults);
    }

    [ConsoleFact]
    [Slow]
    public async Task A_renamed_policy_keeps_its_jobs_and_an_edited_job_waits_for_confirmation()
    {
        var job = await JobAsync("prune");
        await _window.GoAsync("/policies/daily", "daily");
        await _window.PressAsync("Rename…");
        await Dialog.GetByRole(AriaRole.Textbox).FillAsync("documents");
        await ConfirmAsync("retention-rename", "Rename");
        await _window.HeadingAsync("documents");
        Assert.Equal(job, await JobAsync("prune"));

        var declaration = await DeclarationAsync();
        await _service.Admin.ApplyAsync(declaration.Replace("0 3 1 1 *", "0 4 1 1 *", StringComparison.Ordinal));
        await _window.PressAsync("Review and confirm…");
        await Expect(Dialog).ToContainTextAsync("0 4 1 1 *");
        await ConfirmAsync("retention-confirm", "Confirm");

        await Expect(_window.Page.GetByText("Changes that wait for confirmation")).ToBeHiddenAsync();
        Assert.Equal(declaration, await DeclarationAsync());
        Assert.Empty(_window.Faults);

        async Task<string> DeclarationAsync() => TextOf(await _service.Admin.GetAsync($"jobs/{job}"), "declaration");
    }

    [ConsoleFact]
    [Slow]
    public async Task Another_vault_at_a_new_location_is_used_only_once_it_is_accepted()
    {
        await using var other = await KnownVault.CreateAsync(_service, "other");
        await _window.GoAsync("/vaults/office", "office");
        await _window.PressAsync("Edit…");
        await Dialog.GetByRole(AriaRole.Textbox, new() { Name = "Location" }).FillAsync(other.Location);
        await Expect(Dialog).ToContainTextAsync("must hold the same vault");
        await ConfirmAsync("retention-vault-location", "Save");

        var job = await JobAsync("backup");
        await _window.LoadAsync($"/jobs/{job}");
        await _window.PressAsync("Run now");
        await _window.PressAsync("Accept this data…");
        Assert.Empty(await other.ListAsync());
        await Dialog.GetByRole(AriaRole.Textbox).FillAsync(job);
        await ConfirmAsync("retention-vault-accept", "Accept this data");

        await RunAsync("backup");
        Assert.NotEmpty(await other.ListAsync());
        Assert.Empty(_window.Faults);
    }

    [ConsoleFact]
    [Slow]
    public async Task The_loss_of_a_snapshot_is_accepted_from_its_gap()
    {
        await RunAsync("backup");
        await _window.GoAsync("/coverage", "Coverage");
        await Expect(_window.Page.GetByText($"{_vault.Folder}/data").First).ToBeVisibleAsync();
        var newest = (await _vault.ListAsync())[0].GetProperty("id").GetString();
        File.Delete(Path.Join(_vault.Location, "snapshots", newest));

        await _window.LoadAsync("/coverage");
        await _window.PressAsync("Accept the loss…");
        await Expect(Dialog).ToContainTextAsync($"Snapshot {newest![..8]}");
        await ConfirmAsync("retention-accept-loss", "Accept");

        await Expect(_window.Page.GetByText("Accept the loss…")).ToBeHiddenAsync();
        Assert.Empty(_window.Faults);
    }

    [ConsoleFact]
    [Slow]
    public async Task A_suspect_change_is_accepted_from_its_gap()
    {
        await WriteAndBackUpAsync(number => System.Text.Encoding.ASCII.GetBytes($"{number}".PadRight(20_000)));
        await WriteAndBackUpAsync(_ => System.Security.Cryptography.RandomNumberGenerator.GetBytes(20_000));

        await _window.GoAsync("/coverage", "Coverage");
        await _window.PressAsync("Accept the change…");
        await Expect(Dialog).ToContainTextAsync("The next prune of vault office will remove");
        await ConfirmAsync("retention-accept-change", "Accept");

        await Expect(_window.Page.GetByText("Accept the change…")).ToBeHiddenAsync();
        Assert.Empty(_window.Faults);

        async Task WriteAndBackUpAsync(Func<int, byte[]> content)
        {
            for (var number = 0; number < 30; number++)
                await File.WriteAllBytesAsync($"{_vault.Folder}/data/{number}", content(number));
            await RunAsync("backup");
        }
    }

    [ConsoleFact]
    [Slow]
    public async Task A_copy_is_added_in_the_form()
    {
        await using var other = await KnownVault.CreateAsync(_service, "other");
        await _window.GoAsync("/policies/daily", "daily");

        await _window.Control(AriaRole.Textbox, "Copy to").PressAsync("ArrowDown");
        await _window.Page.GetByRole(AriaRole.Option, new() { Name = "other" }).ClickAsync();
        await _window.Page.Keyboard.PressAsync("Escape");
        await _window.CheckLayoutAsync("policy-copies");
        await _window.PressAsync("Apply");
        await _window.HeadingAsync("Policies");

        await RunAsync("copy");
        Assert.Equal(3, (await other.ListAsync()).Count);
        Assert.Empty(_window.Faults);
    }

    [ConsoleFact]
    [Slow]
    public async Task The_alert_of_a_deleted_job_is_shown_as_deleted()
    {
        await _service.Admin.ApplyAsync(
            $$"""
            { kind: Job, name: broken, run: command, user: {{Environment.UserName}}, command: [/bin/false],
              retries: { permanent: "0", transient: "0" } }
            """
        );
        await _service.Admin.SetAsync(HttpMethod.Post, "jobs/broken/run");
        await WaitForAlertAsync("open");

        await _service.Admin.SetAsync(HttpMethod.Delete, "roles/broken");

        await WaitForAlertAsync("closed");
        await _window.GoAsync("/alerts?state=closed", "Alerts");
        var row = _window.Page.GetByRole(AriaRole.Row).Filter(new() { HasText = "broken" });
        await Expect(row.Locator("[data-label=State]")).ToHaveTextAsync("Deleted");

        Task WaitForAlertAsync(string state) =>
            Wait.ForValueAsync(
                () => _service.Admin.GetAsync($"alerts?state={state}&subject=job:broken"),
                page => page.GetProperty("items").GetArrayLength() > 0
            );
    }

    private static string TextOf(JsonElement element, string key) => element.GetProperty(key).GetString()!;

    private Task ApplyPolicyAsync(string name) =>
        _service.Admin.ApplyAsync(
            $$"""
            { kind: Policy, name: {{name}}, user: {{Environment.UserName}}, things: [{ tree: {{_vault.Folder}}/data }],
              vaults: [office], schedule: { when: 0 2 1 1 * }, retention: { keep: { last: 5 }, when: 0 3 1 1 * } }
            """
        );

    private async Task DeletePolicyAsync(string name)
    {
        await _window.GoAsync($"/policies/{name}", name);
        await _window.PressAsync("Delete");
        await Expect(Dialog.Locator("[data-label=Snapshots]")).ToHaveTextAsync("3");
        await Dialog.GetByRole(AriaRole.Textbox).FillAsync(name);
        await ConfirmAsync("retention-delete", "Delete");
        await _window.HeadingAsync("Policies");
    }

    private async Task ConfirmAsync(string screenshot, string verb)
    {
        var button = Dialog.GetByRole(AriaRole.Button, new() { Name = verb, Exact = true });
        await Expect(button).ToBeEnabledAsync();
        await _window.CheckLayoutAsync(screenshot);
        await button.ClickAsync();
        await Expect(Dialog).ToBeHiddenAsync();
    }

    private async Task<string> JobAsync(string kind)
    {
        var jobs = await _service.Admin.GetAsync("jobs");
        return TextOf(Assert.Single(jobs.EnumerateArray(), job => TextOf(job, "kind") == kind), "name");
    }

    private async Task RunAsync(string kind)
    {
        var job = await JobAsync(kind);
        var id = TextOf(await _service.Admin.SetAsync(HttpMethod.Post, $"jobs/{job}/run"), "run");
        await Wait.ForValueAsync(
            () => _service.Admin.GetAsync($"jobs/{job}"),
            detail =>
                detail
                    .GetProperty("runs")
                    .EnumerateArray()
                    .Any(run => TextOf(run, "id") == id && TextOf(run, "state") == "completed")
        );
    }
}
