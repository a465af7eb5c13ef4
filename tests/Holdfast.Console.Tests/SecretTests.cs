using Microsoft.Playwright;

namespace Holdfast.Console.Tests;

[Slow]
[Collection(BrowserCollection.Name)]
[Tier(Tier.Integration), Area(Area.Management)]
public sealed class SecretTests(Browser browser)
{
    [ConsoleFact]
    public async Task A_secret_is_added_listed_without_its_value_and_deleted()
    {
        await using var window = await browser.SignedInAsync();
        var page = window.Page;
        await window.GoAsync("/settings", "Settings");

        await page.GetByLabel("Secret name").FillAsync("shop-db");
        await page.GetByLabel("Secret value").FillAsync("typed only once");
        await window.PressAsync("Add secret");

        await Assertions
            .Expect(page.GetByRole(AriaRole.Cell, new() { Name = "shop-db", Exact = true }))
            .ToBeVisibleAsync();
        await Assertions.Expect(page.GetByLabel("Secret value")).ToBeEmptyAsync();
        await window.CheckLayoutAsync("secrets");
        await window.PressAsync("Delete secret shop-db");
        await window.PressAsync("Delete");
        await window.SeesAsync("No secrets.");
    }
}
