using Microsoft.Playwright;

namespace Holdfast.Console.Tests;

[Collection(BrowserCollection.Name)]
public sealed class AlertChannelTests(Browser browser)
{
    [ConsoleFact]
    public async Task A_failed_test_is_shown_on_the_channel_and_its_rules()
    {
        var command = new { command = (string[])["/bin/false"], user = Environment.UserName };
        await browser.Service.Admin.SetAsync(HttpMethod.Put, "channels/ops", new { name = "ops", command });
        try
        {
            await using var window = await browser.SignedInAsync();
            await window.GoAsync("/alerts?tab=channels", "Alerts");

            await window.PressAsync("Test ops");

            await window.SeesAsync("The message was not delivered: /bin/false exited with code 1.");
            await Assertions.Expect(window.Page.GetByLabel("Channels, table")).ToContainTextAsync("Failing");
            await window.PressAsync("Edit ops");
            await window.PressAsync("Save");
            await window.SeesAsync("The default channel is ops.");
            await window.KeepAsync("failing-channel");
            await window.GoAsync("/alerts?tab=rules", "Alerts");
            await window.SeesAsync("Channel ops is failing");
            Assert.Empty(window.Faults);
        }
        finally
        {
            await browser.Service.Admin.SetAsync(HttpMethod.Delete, "channels/ops");
        }
    }
}
