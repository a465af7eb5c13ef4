namespace Holdfast.Management.Tests.Service;

[Tier(Tier.Integration), Area(Area.Management), Slow]
public sealed class ProxiedSignInTests(DevService dev) : IClassFixture<DevService>
{
    private const string Password = "a long enough one";

    [Fact]
    public async Task The_throttle_the_audit_log_and_the_cookie_see_the_client_behind_a_trusted_proxy()
    {
        await dev.RunAsync(0, ["settings", "set", "trustedProxies=127.0.0.1"]);
        await dev.Admin.PutAsync("people/bob", new { password = Password });
        using ApiClient forgetful = From("192.0.2.1"),
            bob = From("192.0.2.2");
        await Wait.AssertAsync(async () =>
        {
            var wrong = new { name = $"{Guid.NewGuid()}", password = "wrong" };
            Assert.Equal(
                "session.too-many-attempts",
                (await forgetful.RefusedAsync(HttpMethod.Post, "session", wrong)).Code
            );
        });

        using var response = await bob.SendAsync(HttpMethod.Post, "session", new { name = "bob", password = Password });

        Assert.Contains("; secure", Assert.Single(response.EnsureSuccessStatusCode().Headers.GetValues("Set-Cookie")));
        await dev.Admin.AuditedAsync("192.0.2.2");
    }

    [Fact]
    public async Task A_user_name_can_be_an_email_address_that_is_typed_in_any_case()
    {
        const string Name = "anna.o'neil+ops@example.org";
        await dev.RunAsync(0, ["console", "password", Name, "--level", "operator"]);
        await dev.Admin.PutAsync($"people/{Name}", new { password = Password });
        using var anna = new ApiClient(dev.Address);

        var session = await anna.SignInAsync(Name.ToUpperInvariant(), Password);

        Assert.Equal((Name, "operator"), (session.Field("name"), session.Field("level")));
        await anna.GetAsync("cluster");
        await dev.Admin.AuditedAsync(Name);
        Assert.Contains($"as {Name} ", await dev.RunAsync(0, ["console", "password", Name.ToUpperInvariant()]));
        foreach (var invalid in (string[])["user root@a", "sso:1@a", "anna@"])
            Assert.Contains("name.invalid", await dev.RunAsync(2, ["console", "password", invalid]));
    }

    private ApiClient From(string address)
    {
        var client = new ApiClient(dev.Address);
        client.Http.DefaultRequestHeaders.Add("X-Forwarded-For", address);
        client.Http.DefaultRequestHeaders.Add("X-Forwarded-Proto", "https");
        return client;
    }
}
