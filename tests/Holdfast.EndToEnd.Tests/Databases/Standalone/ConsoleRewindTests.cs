using Holdfast.Console.Tests;
using Holdfast.EndToEnd.Tests.Labs;
using Microsoft.Playwright;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Databases.Standalone;

[Tier(Tier.Lab), Area(Area.PostgresOperations), Slow]
public sealed class ConsoleRewindTests(PostgresLab lab) : IClassFixture<PostgresLab>
{
    [BrowserFact]
    public async Task The_page_of_a_role_rewinds_its_database()
    {
        var time = await lab.InsertAsync(1);
        await lab.InsertAsync(2);
        var user = await lab.Cluster.QueryAsync(lab["a"], "console", "password", "anna", "--level", "admin");
        await using var browser = await LabBrowser.StartAsync(lab.Lab.Client);
        await using var window = await browser.OpenAsync(ShopLab.ManagementAddress);
        await Management.ConsoleTests.SignInFirstAsync(window, user.Text("oneTimePassword"));

        await window.GoAsync("/roles/shop", "shop");
        await window.PressAsync("Rewind database…");
        await window.Page.GetByLabel("Target time").First.FillAsync(time);
        await window.PressAsync("Show plan");
        await window.PressAsync("Start recovery…");
        await window.Page.GetByRole(AriaRole.Dialog).GetByRole(AriaRole.Textbox).FillAsync("lab");
        await window.PressAsync("Start recovery");
        await lab.UntilAsync(() => window.Page.Url.Contains("/operations/", StringComparison.Ordinal), "it starts");

        await lab.AwaitRecoveryJobAsync();
        Assert.Equal("1", await lab.RowsAsync());
    }
}
