using System.Net.Http.Json;
using System.Text.Json;
using System.Text.RegularExpressions;
using Holdfast.Management.Tests.Service;
using Microsoft.Playwright;

namespace Holdfast.Console.Tests;

/// <summary>A cluster whose single sign-on uses npm's oidc-provider on loopback.</summary>
public sealed class SsoWorld : IAsyncLifetime
{
    public const string ClientSecret = "marked-client-secret-5c657874";
    private TestProcess? _provider;

    public DevService Service { get; } = new();

    public string Issuer { get; private set; } = "";

    public async Task InitializeAsync()
    {
        if (ConsoleFactAttribute.Missing is not null)
            return;
        await Service.InitializeAsync();
        var script = Path.Join(DevService.Root(), "src/console/dev/oidc-provider.js");
        _provider = TestProcess.Start("node", script, $"{Service.Address}api/v1/sso/callback", ClientSecret);
        await _provider.WaitForOutputAsync("http://127.0.0.2:");
        Issuer = Regex.Match(_provider.Output, @"http://127\.0\.0\.2:\d+").Value;
    }

    public async Task DisposeAsync()
    {
        _provider?.Dispose();
        if (ConsoleFactAttribute.Missing is null)
            await Service.DisposeAsync();
    }

    public Task ConfigureAsync() =>
        Service.RunAsync(
            0,
            [
                .. $"sso set --issuer {Issuer} --client-id holdfast --client-secret --scopes profile".Split(' '),
                .. $"--console-url {Service.Address} --group cn=ops,dc=example=admin --group support=viewer".Split(' '),
                "--groups-claim=groups",
            ],
            ClientSecret + "\n"
        );

    /// <summary>Changes the provider; see its script.</summary>
    public async Task ControlAsync(object changes)
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        using var answer = await http.PostAsJsonAsync($"{Issuer}/control", changes);
        answer.EnsureSuccessStatusCode();
    }

    /// <summary>Signs in at the provider, without a session there, and waits until the browser is back.</summary>
    public async Task SignInAsync(
        Window window,
        string subject,
        string[] groups,
        string page = "/",
        string? name = null
    )
    {
        await ControlAsync(
            new
            {
                accounts = new Dictionary<string, object>
                {
                    [subject] = new { groups, preferred_username = name ?? subject },
                },
            }
        );
        await window.Page.Context.ClearCookiesAsync();
        await window.LoadAsync(page);
        await window.Page.GetByRole(AriaRole.Link, new() { Name = "Use single sign-on" }).ClickAsync();
        await window.Page.Locator("input[name=login]").FillAsync(subject);
        await window.PressAsync("Log in");
        await window.ArrivesAtAsync($"^{Regex.Escape(Service.Address.ToString())}");
    }

    /// <summary>A client of the API with the window's session.</summary>
    public async Task<ApiClient> ClientOfAsync(Window window)
    {
        var cookie = (await window.Page.Context.CookiesAsync()).SingleOrDefault(cookie =>
            cookie.Name == "holdfast-session"
        );
        Assert.True(cookie is not null, $"No session at {window.Page.Url}: {await LastFailureAsync()}");
        var client = new ApiClient(Service.Address);
        client.Http.DefaultRequestHeaders.Add("Cookie", $"{cookie.Name}={cookie.Value}");
        client.Http.DefaultRequestHeaders.Add("Holdfast-Csrf", (await client.GetAsync("session")).Field("csrf"));
        return client;
    }

    public async Task<string> LastFailureAsync() =>
        (await Service.Admin.GetAsync("sso")).GetProperty("lastFailure") is { ValueKind: JsonValueKind.Object } failure
            ? failure.Field("reason")
            : "";
}
