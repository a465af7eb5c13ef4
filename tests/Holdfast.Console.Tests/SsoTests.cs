using System.Net;
using System.Text.Json;
using Holdfast.Management.Tests.Service;
using Microsoft.Playwright;

namespace Holdfast.Console.Tests;

[Collection(BrowserCollection.Name)]
[Tier(Tier.Integration), Area(Area.Management), Slow]
public sealed class SsoTests(Browser browser, SsoWorld world) : IClassFixture<SsoWorld>, IAsyncLifetime
{
    private static readonly string[] Ops = ["staff", "cn=ops,dc=example"];
    private Window _window = null!;

    private DevService Dev => world.Service;

    public async Task InitializeAsync()
    {
        await world.ControlAsync(
            new
            {
                claims = new { },
                metadata = new { },
                signature = "current",
                groupsInIdToken = true,
                down = false,
            }
        );
        await world.ConfigureAsync();
        _window = await browser.OpenAsync(Dev);
    }

    public async Task DisposeAsync() => await _window.DisposeAsync();

    [ConsoleFact]
    public async Task A_group_gives_its_level_and_the_session_survives_a_failover()
    {
        const string Name = "<b>Zoë</b>";
        await world.SignInAsync(_window, "zoe", ["support"], "/jobs", Name);
        using var session = await world.ClientOfAsync(_window);
        await _window.HeadingAsync("Jobs");
        await _window.SeesAsync(Name);

        await Dev.RestartManagementAsync();

        await _window.GoAsync("/roles", "Roles");
        Assert.Equal("viewer", (await session.GetAsync("session")).Field("level"));
        Assert.Equal("access.denied", (await session.RefusedAsync(HttpMethod.Get, "sso")).Code);
        Assert.Contains(Name, await Dev.RunAsync(0, ["sso", "show"]), StringComparison.Ordinal);
        await Dev.Admin.AuditedAsync($"signed in as viewer through {world.Issuer}, subject zoe");
        Assert.Empty(_window.Faults);
    }

    [ConsoleFact]
    public async Task Groups_can_come_from_the_UserInfo_endpoint()
    {
        await world.ControlAsync(new { groupsInIdToken = false });

        await world.SignInAsync(_window, "uma", Ops);

        using var session = await world.ClientOfAsync(_window);
        Assert.Equal("admin", (await session.GetAsync("session")).Field("level"));
    }

    [ConsoleFact]
    public async Task No_mapped_group_means_no_access_and_ends_earlier_sessions_and_tokens()
    {
        await world.SignInAsync(_window, "ned", Ops);
        using var session = await world.ClientOfAsync(_window);
        using var token = Dev.ClientOf(
            (await session.PostAsync("tokens", new { name = "ned", level = "admin" })).Field("token")
        );
        await token.GetAsync("sso");

        await world.SignInAsync(_window, "ned", ["staff"]);

        await RefusedAsync("Your account has no access", "none of the 1 groups");
        await world.SignInAsync(_window, "ned", Ops); // Regaining the group revives neither.
        Assert.Equal("session.missing", (await session.RefusedAsync(HttpMethod.Get, "session")).Code);
        Assert.Equal("session.missing", (await token.RefusedAsync(HttpMethod.Get, "session")).Code);
    }

    [ConsoleFact]
    public async Task A_refusal_names_a_nested_claim_which_then_gives_access()
    {
        await world.ControlAsync(new { claims = new { realm_access = new { roles = Ops } } });
        await world.SignInAsync(_window, "kim", ["guests"]);
        await RefusedAsync("Your account has no access", "guests. Claims received: groups, realm_access.roles");

        await Dev.RunAsync(0, ["sso", "set", "--groups-claim", "realm_access.roles"]);
        await world.SignInAsync(_window, "kim", ["guests"]);

        using var session = await world.ClientOfAsync(_window);
        Assert.Equal("admin", (await session.GetAsync("session")).Field("level"));
    }

    [ConsoleFact]
    public async Task A_group_overage_is_explained_and_revokes_nothing()
    {
        await world.SignInAsync(_window, "ola", Ops);
        using var session = await world.ClientOfAsync(_window);
        await world.ControlAsync(new { claims = new { _claim_names = new { groups = "src1" } } });

        await world.SignInAsync(_window, "ola", []);

        await RefusedAsync("Your account has too many groups", "overage");
        Assert.Equal("admin", (await session.GetAsync("session")).Field("level"));
    }

    [ConsoleTheory]
    [InlineData("""{"claims":{"iss":"http://127.0.0.2:1"}}""", "Issuer validation failed")]
    [InlineData("""{"claims":{"aud":"another-client"}}""", "Audience validation failed")]
    [InlineData("""{"claims":{"nonce":"another-nonce"}}""", "nonce")]
    [InlineData("""{"claims":{"iat":1000000000,"exp":1000000600}}""", "expired")]
    [InlineData("""{"signature":"none"}""", "not signed")]
    public async Task A_wrong_ID_token_is_refused(string fault, string reason)
    {
        await world.ControlAsync(JsonElement.Parse(fault));

        await world.SignInAsync(_window, "eve", Ops);

        await RefusedAsync("Single sign-on failed.", reason);
    }

    [ConsoleFact]
    public async Task A_new_key_works_at_once_and_the_retired_one_does_not()
    {
        await world.SignInAsync(_window, "rob", Ops);
        (await world.ClientOfAsync(_window)).Dispose();

        await world.ControlAsync(new { rotate = true });
        await world.SignInAsync(_window, "rob", Ops);
        (await world.ClientOfAsync(_window)).Dispose();

        await world.ControlAsync(new { signature = "retired" });
        await world.SignInAsync(_window, "rob", Ops);
        await RefusedAsync("Single sign-on failed.", "Signature validation failed");
    }

    [ConsoleFact]
    public async Task A_callback_works_only_in_the_browser_that_started_the_sign_in()
    {
        await _window.LoadAsync("/api/v1/sso/start");
        await _window.Page.Context.ClearCookiesAsync(new() { Domain = Dev.Address.Host });

        await _window.Page.Locator("input[name=login]").FillAsync("eve");
        await _window.PressAsync("Log in");

        await RefusedAsync("Single sign-on failed.", "Correlation failed");
    }

    [ConsoleFact]
    public async Task An_HTTPS_console_gets_its_own_redirect_URI_and_secure_cookies()
    {
        await Dev.RunAsync(0, ["sso", "set", "--console-url", "https://holdfast.example.org:7400/"]);
        using var client = new ApiClient(Dev.Address);

        using var started = await client.SendAsync(HttpMethod.Get, "sso/start");

        var query = Uri.UnescapeDataString(started.Headers.Location!.Query);
        Assert.Contains("redirect_uri=https://holdfast.example.org:7400/api/v1/sso/callback&", query);
        Assert.Contains("code_challenge_method=S256", query);
        Assert.Equal(
            2,
            started.Headers.GetValues("Set-Cookie").Count(cookie => cookie.Contains("; secure; samesite=lax"))
        );
    }

    [ConsoleFact]
    public async Task A_provider_with_an_unencrypted_endpoint_is_refused()
    {
        await world.ControlAsync(new { metadata = new { token_endpoint = "ftp://127.0.0.2/token" } });

        await _window.LoadAsync("/api/v1/sso/start");

        await RefusedAsync("The identity provider is unavailable.", "does not use HTTPS");
    }

    [ConsoleFact]
    public async Task The_service_starts_and_a_local_administrator_signs_in_while_the_provider_is_down()
    {
        await Dev.RunAsync(0, ["alert", "rule", "set", "sso-unavailable", "--for", "0s"]);
        await world.ControlAsync(new { down = true });
        await Dev.RestartManagementAsync();

        await _window.LoadAsync("/");
        await _window.Page.GetByRole(AriaRole.Link, new() { Name = "Use single sign-on" }).ClickAsync();

        await RefusedAsync("The identity provider is unavailable.", world.Issuer);
        await _window.CheckLayoutAsync("sign-in-sso");
        await _window.SignInAsync("admin", DevService.AdminPassword);
        await Dev.RunAsync(0, ["sso", "set", "--group", "support=viewer"]);
        await Dev.Admin.AlertedAsync("sso-unavailable", "Single sign-on is unavailable.");
    }

    [ConsoleFact]
    public async Task Linked_accounts_are_one_person_and_a_request_dies_with_its_askers_access()
    {
        await Dev.RunAsync(0, ["sso", "link", "admin", "ada"]);
        await world.SignInAsync(_window, "ada", Ops);
        using var ada = await world.ClientOfAsync(_window);
        using var adasToken = Dev.ClientOf(
            (await ada.PostAsync("tokens", new { name = "ada", level = "admin" })).Field("token")
        );
        await world.SignInAsync(_window, "bob", Ops);
        using var bob = await world.ClientOfAsync(_window);
        await world.SignInAsync(_window, "cy", Ops);
        using var cy = await world.ClientOfAsync(_window);
        var settings = (await ada.GetAsync("sso")).GetProperty("settings");
        await Dev.Admin.PutAsync("settings", new { secondPerson = new { acts = (string[])["vault.delete"] } });
        try
        {
            var local = await AskAsync(Dev.Admin, HttpMethod.Put, "sso", settings);
            Assert.Equal("approval.own", await TryApproveAsync(ada, local));
            Assert.DoesNotContain(SsoWorld.ClientSecret, $"{await bob.GetAsync($"approvals/{local.Field("id")}")}");
            Assert.Equal("done", await TryApproveAsync(bob, local));

            var byToken = await AskAsync(adasToken, HttpMethod.Delete, "sso/links/admin");
            Assert.Equal("approval.own", await TryApproveAsync(ada, byToken));
            Assert.Equal("approval.own", await TryApproveAsync(Dev.Admin, byToken));

            var orphan = await AskAsync(cy, HttpMethod.Put, "sso/links/admin", new { subject = "ada" });
            await world.SignInAsync(_window, "cy", ["support"]);
            Assert.Equal("failed", await TryApproveAsync(bob, orphan));
            Assert.Contains(
                "no longer has the required access",
                $"{await bob.GetAsync($"approvals/{orphan.Field("id")}")}"
            );
        }
        finally
        {
            await TryApproveAsync(bob, await AskAsync(Dev.Admin, HttpMethod.Put, "settings", new { }));
        }

        await Dev.RunAsync(0, ["sso", "unlink", "admin"]);
    }

    [ConsoleFact]
    public async Task The_client_secret_is_sealed_and_never_sent_to_another_issuer()
    {
        var other = await Dev.RunAsync(2, ["sso", "set", "--issuer", world.Issuer + "/other"]);
        var misspelled = await Dev.RunAsync(
            4,
            ["sso", "set", "--issuer", world.Issuer + "/", "--client-secret"],
            "s\n"
        );
        await Dev.Admin.AuditedAsync("set the secret of SSO client holdfast");

        Assert.Contains("sso.secret-needed", other);
        Assert.Contains($"it calls itself '{world.Issuer}'", misspelled);
        Assert.DoesNotContain(
            SsoWorld.ClientSecret,
            string.Concat((await Dev.DocumentsAsync()).Values) + await Dev.Admin.GetAsync("sso")
        );
        Assert.Null(await Dev.FileWithAsync(SsoWorld.ClientSecret));
    }

    [ConsoleFact]
    public async Task An_administrator_configures_links_and_revokes_in_the_console()
    {
        await world.SignInAsync(_window, "old", Ops);
        using var old = await world.ClientOfAsync(_window);
        await Dev.RunAsync(0, ["sso", "remove"]);
        Assert.Equal("session.missing", (await old.RefusedAsync(HttpMethod.Get, "session")).Code);
        await using var admin = await browser.OpenAsync(Dev);
        await admin.SignInAsync("admin", DevService.AdminPassword);
        await admin.GoAsync("/people", "Users and API tokens");
        var dialog = admin.Page.GetByRole(AriaRole.Dialog);

        await admin.PressAsync("Configure…");
        await dialog.GetByLabel("Issuer").FillAsync(world.Issuer);
        await dialog.GetByLabel("Client ID").FillAsync("holdfast");
        await dialog.GetByLabel("Client secret").FillAsync(SsoWorld.ClientSecret);
        await dialog.GetByRole(AriaRole.Textbox, new() { Name = "Group 1" }).FillAsync("staff");
        await admin.CheckLayoutAsync("sso-settings");
        await admin.PressAsync("Save");
        await admin.SeesAsync("staff: viewer");
        await world.SignInAsync(_window, "vic", Ops);
        using var vic = await world.ClientOfAsync(_window);

        await admin.GoAsync("/people", "Users and API tokens");
        await admin.PressAsync("Link accounts…");
        await dialog.GetByLabel("Subject").FillAsync("someone");
        await dialog.GetByLabel("Local user").ClickAsync();
        await admin.Page.GetByRole(AriaRole.Option, new() { Name = "admin" }).ClickAsync();
        await admin.PressAsync("Link");
        await admin.SeesAsync("now count as one person");
        await admin.CheckLayoutAsync("sso-users");
        await admin.PressAsync("Revoke access for vic");
        await dialog.GetByRole(AriaRole.Button, new() { Name = "Revoke" }).ClickAsync();
        await admin.SeesAsync("No one has signed in yet.");

        Assert.Equal("session.missing", (await vic.RefusedAsync(HttpMethod.Get, "session")).Code);
        await Dev.RunAsync(0, ["sso", "unlink", "admin"]);
        Assert.Empty(admin.Faults);
    }

    private async Task RefusedAsync(string shown, string reason)
    {
        await Assertions.Expect(_window.Page).ToHaveURLAsync(new System.Text.RegularExpressions.Regex("sso-error"));
        await _window.SeesAsync(shown);
        Assert.DoesNotContain(await _window.Page.Context.CookiesAsync(), cookie => cookie.Name == "holdfast-session");
        Assert.Contains(reason, await world.LastFailureAsync(), StringComparison.OrdinalIgnoreCase);
    }

    private static async Task<JsonElement> AskAsync(
        ApiClient client,
        HttpMethod method,
        string path,
        object? body = null
    )
    {
        using var answer = await client.SendAsync(method, path, body);
        Assert.Equal(HttpStatusCode.Accepted, answer.StatusCode);
        return JsonElement.Parse(await answer.Content.ReadAsStringAsync()).GetProperty("approval");
    }

    /// <returns>The state of the approval, or the error code.</returns>
    private static async Task<string> TryApproveAsync(ApiClient client, JsonElement approval)
    {
        var path = $"approvals/{approval.Field("id")}/approve";
        using var answer = await client.SendAsync(HttpMethod.Post, path, new { digest = approval.Field("digest") });
        var body = JsonElement.Parse(await answer.Content.ReadAsStringAsync());
        return answer.IsSuccessStatusCode ? body.GetProperty("approval").Field("state") : body.Field("code");
    }
}
