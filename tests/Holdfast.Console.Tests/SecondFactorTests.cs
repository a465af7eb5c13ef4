using Holdfast.Management.Tests.Service;
using Microsoft.Playwright;
using static Holdfast.Management.Tests.Service.Authenticator;

namespace Holdfast.Console.Tests;

[Collection(BrowserCollection.Name)]
[Tier(Tier.Integration), Area(Area.Management), Slow]
public sealed class SecondFactorTests(Browser browser) : IAsyncLifetime
{
    private const string Password = "a long enough one";
    private readonly DevService _dev = new();

    public Task InitializeAsync() => _dev.InitializeAsync();

    public Task DisposeAsync() => _dev.DisposeAsync();

    [ConsoleFact]
    public async Task An_administrator_sets_up_and_requires_a_factor_and_a_new_user_gets_one_at_the_first_sign_in()
    {
        var oneTime = (await _dev.Admin.PutAsync("people/nina", new { oneTimePassword = true })).Field(
            "oneTimePassword"
        );
        await using var window = await browser.OpenAsync(_dev);
        var page = window.Page;
        await window.SignInAsync("admin", DevService.AdminPassword);

        await ChooseAsync(window, "admin", "Second factor…");
        await page.Locator("input[name=password]").FillAsync(DevService.AdminPassword);
        await window.PressAsync("Continue");
        await EnrollAsync(window, "Activate");
        await window.GoAsync("/people", "Users and API tokens");
        await window.PressAsync("Require…");
        await window.PressAsync("Require");
        await window.SeesAsync("A second factor is required for local users.");
        await ChooseAsync(window, "admin", "Sign out");

        await SubmitAsync(window, "nina", oneTime);
        await page.Locator("input[name=new-password]").FillAsync(Password);
        await page.Locator("input[name=new-password-again]").FillAsync(Password);
        await window.PressAsync("Sign in");
        var (key, recoveryCodes) = await EnrollAsync(window, "Sign in");
        await ChooseAsync(window, "nina", "Sign out");

        await SubmitAsync(window, "nina", Password);
        await page.Locator("input[name=code]").FillAsync("not a code");
        await window.PressAsync("Sign in");
        await window.SeesAsync("The code is incorrect or was already used.");
        await page.Locator("input[name=code]").FillAsync(CodeOf(key, 1));
        await window.PressAsync("Sign in");

        await ChooseAsync(window, "nina", "Change password…");
        await page.Locator("input[name=password]").FillAsync(Password);
        await page.Locator("input[name=new-password]").FillAsync(Password + "!");
        await page.Locator("input[name=new-password-again]").FillAsync(Password + "!");
        await page.Locator("input[name=code]").FillAsync(recoveryCodes[0]);
        await window.PressAsync("Change");
        await window.SeesAsync("Password changed.");
        await ChooseAsync(window, "nina", "Second factor…");
        await window.SeesAsync("Unused recovery codes: 9.");
        Assert.Empty(window.Faults);
    }

    private static async Task<(string Key, string[] RecoveryCodes)> EnrollAsync(Window window, string button)
    {
        var key = await window.Page.GetByTestId("totp-key").InnerTextAsync();
        await window.Page.WaitForFunctionAsync(
            "() => document.querySelector('img[src^=\"data:\"]').naturalWidth > 100"
        );
        await window.CheckLayoutAsync($"second-factor-{button.Replace(' ', '-')}");
        await window.Page.Locator("input[name=new-code]").FillAsync(CodeOf(key));
        await window.PressAsync(button);
        var codes = (await window.Page.GetByTestId("recovery-codes").InnerTextAsync()).Split('\n');
        Assert.Equal(10, codes.Length);
        await window.PressAsync("I have saved them");
        return (key, codes);
    }

    private static async Task SubmitAsync(Window window, string name, string password)
    {
        await window.Page.Locator("input[name=username]").FillAsync(name);
        await window.Page.Locator("input[name=password]").FillAsync(password);
        await window.PressAsync("Sign in");
    }

    private static async Task ChooseAsync(Window window, string user, string item)
    {
        await window.PressAsync($"Signed in as {user}");
        await window.Page.GetByRole(AriaRole.Menuitem, new() { Name = item }).ClickAsync();
    }
}
