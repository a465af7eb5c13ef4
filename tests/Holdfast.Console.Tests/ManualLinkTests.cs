using Microsoft.Playwright;

namespace Holdfast.Console.Tests;

[Collection(BrowserCollection.Name)]
[Tier(Tier.Integration), Area(Area.Management), Slow]
public sealed class ManualLinkTests(Browser browser)
{
    [ConsoleFact]
    public async Task A_page_opens_its_guide_in_the_installed_manual()
    {
        await using var window = await browser.SignedInAsync();
        await window.GoAsync("/alerts", "Alerts");

        var guide = await window.Page.RunAndWaitForPopupAsync(() =>
            window.Page.GetByRole(AriaRole.Link, new() { Name = "Guide", Exact = true }).ClickAsync()
        );

        await Assertions.Expect(guide).ToHaveTitleAsync("Set up alerts and monitoring");
        await guide.GetByRole(AriaRole.Link, new() { Name = "Built-in rules" }).ClickAsync();
        await Assertions.Expect(guide.Locator(":target")).ToHaveTextAsync("Alert rules");
    }
}
