using System.Text.Json;
using Holdfast.Console.Tests;
using Holdfast.Demo;
using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.Lab.Clusters;

namespace Holdfast.Bench.WebConsole;

internal static class ConsoleSession
{
    /// <summary>Signs in as the administrator of a new cluster.</summary>
    public static async Task<Window> SignInAsync(this LabBrowser browser, LabCluster cluster)
    {
        var account = await cluster.QueryAsync(await cluster.WaitOnlineAsync("management"), "console", "password");
        var window = await browser.OpenAsync(DemoSite.Console.Address.ToString());
        await window.SignInFirstAsync(account);
        return window;
    }

    /// <param name="account">The result of <c>holdfast console password</c>.</param>
    public static async Task SignInFirstAsync(this Window window, JsonElement account)
    {
        var password = Guid.NewGuid().ToString();
        await window.LoadAsync("/");
        await FillAsync("username", "admin");
        await FillAsync("password", account.GetProperty("oneTimePassword").GetString()!);
        await window.PressAsync("Sign in");
        await FillAsync("new-password", password);
        await FillAsync("new-password-again", password);
        await window.PressAsync("Sign in");
        await window.HeadingAsync("Overview");

        Task FillAsync(string field, string value) => window.Page.Locator($"input[name={field}]").FillAsync(value);
    }
}
