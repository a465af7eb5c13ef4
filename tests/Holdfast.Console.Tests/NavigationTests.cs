using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Holdfast.Console.Tests;

[Collection(BrowserCollection.Name)]
[Tier(Tier.Integration), Area(Area.Management)]
public sealed class NavigationTests(Browser browser)
{
    [ConsoleFact]
    public async Task The_first_stop_of_the_keyboard_skips_the_navigation()
    {
        await using var window = await browser.SignedInAsync();
        await window.GoAsync("/roles", "Roles");

        foreach (var key in (string[])["Tab", "Enter", "Tab"])
            await window.Page.Keyboard.PressAsync(key);

        await Expect(window.Page.Locator(":focus")).ToHaveTextAsync("Add service");
    }

    [ConsoleTheory]
    [InlineData(false)]
    [InlineData(true)]
    [Slow]
    public async Task The_keyboard_alone_leads_to_every_page(bool phone)
    {
        await using var window = await browser.SignedInAsync(phone);
        var page = window.Page;
        var tasks = await page.Locator("nav[aria-label=Tasks] a").AllAsync();
        Assert.InRange(tasks.Count, 2, 8);

        foreach (var task in tasks.Reverse())
        {
            if (phone)
            {
                await TabToAsync(page.GetByLabel("Open the navigation"), "Shift+Tab");
                await page.Keyboard.PressAsync("Enter");
            }

            await FollowAsync(task, phone ? "Tab" : "Shift+Tab");
            foreach (var tab in (await page.Locator("nav[aria-label=Pages] a").AllAsync()).Skip(1))
                await FollowAsync(tab, "Shift+Tab");
        }

        Assert.Empty(window.Faults);

        async Task FollowAsync(ILocator link, string key)
        {
            await TabToAsync(link, key);
            await page.Keyboard.PressAsync("Enter");
            await Expect(page.Locator("#page :focus")).ToBeVisibleAsync();
            Assert.NotEqual("Page not found", await page.Locator("h1").InnerTextAsync());
            Assert.NotNull(await link.GetAttributeAsync("aria-current"));
        }
    }

    [ConsoleFact]
    [Slow]
    public async Task The_search_opens_an_object_by_name_and_reports_a_list_that_it_could_not_read()
    {
        var contents = await browser.ContentsAsync();
        await using var window = await browser.SignedInAsync();
        var page = window.Page;
        (string Query, string Title)[] searches =
        [
            ("LIBRARY", "library"),
            ("archive", "archive"),
            ("job broke", "broken"),
            ("role management", "management"),
            ("papers item", $"{contents.Papers} on {contents.Machine}"),
            ("admin", "Users and API tokens"),
            ("topol", "Topology"),
        ];
        foreach (var (query, title) in searches)
        {
            await SearchAsync(page, query);
            await page.Keyboard.PressAsync("Enter");
            await window.HeadingAsync(title);
        }

        await page.RouteAsync("**/api/v1/vaults", route => route.FulfillAsync(new() { Status = 500 }));
        await window.GoAsync("/roles", "Roles");
        await SearchAsync(page, "ra");
        await window.SeesAsync("Could not search vaults.");
        await page.Keyboard.PressAsync("ArrowDown");
        await Expect(page.GetByRole(AriaRole.Option).Nth(1)).ToHaveAttributeAsync("aria-selected", "true");
        await window.CheckLayoutAsync("search");
        await page.Keyboard.PressAsync("Escape");
        await Expect(page.GetByRole(AriaRole.Button, new() { Name = "Search names" })).ToBeFocusedAsync();
        Assert.Empty(window.Faults);
    }

    private static async Task SearchAsync(IPage page, string query)
    {
        await page.Keyboard.PressAsync("Control+k");
        await Expect(page.GetByRole(AriaRole.Dialog).GetByRole(AriaRole.Combobox)).ToBeFocusedAsync();
        await page.Keyboard.TypeAsync(query);
        await Expect(page.GetByRole(AriaRole.Dialog).GetByRole(AriaRole.Status)).ToContainTextAsync("match");
    }

    private static async Task TabToAsync(ILocator target, string key)
    {
        for (var presses = 0; !await target.EvaluateAsync<bool>("one => one === document.activeElement"); presses++)
        {
            Assert.True(presses < 30, $"{key} does not reach {target}.");
            await target.Page.Keyboard.PressAsync(key);
        }
    }
}
