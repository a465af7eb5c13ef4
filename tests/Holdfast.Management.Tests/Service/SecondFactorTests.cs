using System.Net;
using System.Net.Http.Json;
using System.Text.Json;
using static Holdfast.Management.Tests.Service.Authenticator;

namespace Holdfast.Management.Tests.Service;

[Tier(Tier.Integration), Area(Area.Management), Slow]
public sealed class SecondFactorTests(DevService dev) : IClassFixture<DevService>
{
    private const string Password = "a long enough one";

    [Fact]
    public async Task A_password_alone_neither_signs_in_nor_changes_anything()
    {
        var (key, _) = await EnrollAsync("anna");
        var other = await BeginAsync("anna");

        Assert.Equal("session.code-needed", await TryAsync(new { name = "anna", password = Password }));
        Assert.Equal(
            "session.code-needed",
            await TryAsync(
                new
                {
                    name = "anna",
                    password = Password,
                    newPassword = "another long one",
                }
            )
        );
        Assert.Equal(
            "session.code-needed",
            await TryAsync(
                new
                {
                    name = "anna",
                    password = Password,
                    newCode = CodeOf(other),
                }
            )
        );
        Assert.Equal(
            "session.code-needed",
            await TryAsync(
                new
                {
                    name = "anna",
                    password = Password,
                    removeSecondFactor = true,
                }
            )
        );
        Assert.Equal("session.code-refused", await TryAsync("anna", CodeOf(other, 1)));
        Assert.Equal(
            "session.refused",
            await TryAsync(
                new
                {
                    name = "anna",
                    password = "not the password",
                    code = CodeOf(key, 1),
                }
            )
        );
        Assert.Equal("ok", await TryAsync("anna", CodeOf(key, 1)));
    }

    [Fact]
    public async Task A_session_alone_cannot_set_up_a_factor_and_ends_when_one_is_set_up()
    {
        await dev.Admin.PutAsync("people/bea", new { password = Password });
        using var session = new ApiClient(dev.Address);
        await session.SignInAsync("bea", Password);

        var refused = await session.RefusedAsync(
            HttpMethod.Post,
            "session/second-factor",
            new { name = "bea", password = "a guess" }
        );
        Assert.Equal(
            "ok",
            await TryAsync(
                new
                {
                    name = "bea",
                    password = Password,
                    newCode = CodeOf(await BeginAsync("bea")),
                }
            )
        );

        Assert.Equal("session.refused", refused.Code);
        Assert.Equal("session.missing", (await session.RefusedAsync(HttpMethod.Get, "session")).Code);
    }

    [Fact]
    public async Task A_code_works_once_in_parallel_and_across_a_failover()
    {
        var (key, recovery) = await EnrollAsync("carl");
        var code = CodeOf(key, 1);

        var totp = await Task.WhenAll(Enumerable.Range(0, 3).Select(_ => TryAsync("carl", code)));
        var written = await Task.WhenAll(Enumerable.Range(0, 3).Select(_ => TryAsync("carl", recovery[0])));
        await dev.RestartManagementAsync();

        Assert.Equal(["ok", "session.code-refused", "session.code-refused"], totp.Order(StringComparer.Ordinal));
        Assert.Equal(["ok", "session.code-refused", "session.code-refused"], written.Order(StringComparer.Ordinal));
        Assert.Equal("session.code-refused", await TryAsync("carl", code));
        Assert.Equal("session.code-refused", await TryAsync("carl", recovery[0]));
        Assert.Equal("ok", await TryAsync("carl", recovery[1]));
        await dev.Admin.AuditedAsync("signed in with a recovery code");
    }

    [Fact]
    public async Task Wrong_codes_are_rate_limited_and_raise_an_alert()
    {
        await EnrollAsync("dora");
        List<string> answers = [];

        while (answers.Count < 15 && !answers.Contains("session.too-many-attempts"))
            answers.Add(await TryAsync("dora", "not a code"));

        Assert.Equal(Enumerable.Repeat("session.code-refused", 5), answers.Take(5));
        Assert.Equal("session.too-many-attempts", answers[^1]);
        await dev.Admin.AlertedAsync("second-factor-failed", "user:dora");
    }

    [Fact]
    public async Task Only_a_node_resets_a_factor_and_a_new_password_does_not()
    {
        await EnrollAsync("emil");
        using var token = await dev.WithTokenAsync("admin");
        var oneTime = JsonElement
            .Parse(await dev.RunAsync(0, ["console", "password", "emil", "--json"]))
            .Field("oneTimePassword");
        var signIn = new
        {
            name = "emil",
            password = oneTime,
            newPassword = Password,
        };

        Assert.Equal("session.code-needed", await TryAsync(signIn));
        foreach (var admin in (ApiClient[])[dev.Admin, token])
            Assert.Equal(
                "second-factor.node-only",
                (await admin.RefusedAsync(HttpMethod.Delete, "people/emil/second-factor")).Code
            );
        Assert.Matches("emil +viewer +active +yes", await dev.RunAsync(0, ["console", "second-factor", "show"]));
        await dev.RunAsync(0, ["console", "second-factor", "reset", "emil"]);

        Assert.Equal("ok", await TryAsync(signIn));
        await dev.RunAsync(3, ["console", "second-factor", "reset", "emil"]);
        await dev.Admin.AuditedAsync("reset the second factor of emil");
        await dev.Admin.AlertedAsync("second-factor-removed", "user:emil");
    }

    [Fact]
    public async Task The_requirement_ends_sessions_without_a_factor_and_its_removal_is_audited()
    {
        var (_, recovery) = await EnrollAsync("finn");
        using var token = await dev.WithTokenAsync("admin");
        await dev.RunAsync(0, ["console", "second-factor", "set", "required"]);
        try
        {
            var removal = new
            {
                name = "finn",
                password = Password,
                code = recovery[0],
                removeSecondFactor = true,
            };
            var shown = JsonElement.Parse(await dev.RunAsync(0, ["console", "second-factor", "show", "--json"]));
            Assert.True(shown.GetProperty("required").GetBoolean());
            Assert.Equal("session.missing", (await dev.Admin.RefusedAsync(HttpMethod.Get, "session")).Code);
            Assert.Equal(
                "session.enrollment-needed",
                await TryAsync(new { name = "admin", password = DevService.AdminPassword })
            );
            Assert.Equal("second-factor.not-removable", await TryAsync(removal));
            Assert.Equal("ok", await TryAsync("finn", recovery[0]));
        }
        finally
        {
            await token.PutAsync("second-factor", new { required = false });
        }

        await token.AuditedAsync("made a second factor optional");
        await token.AlertedAsync("second-factor-removed", "A second factor is no longer required.");
    }

    [Fact]
    public async Task Replacing_removing_or_deleting_leaves_nothing_of_a_factor()
    {
        var (_, recovery) = await EnrollAsync("gina");
        var key = await BeginAsync("gina");
        await EnrollAsync("hugo");

        Assert.Equal(
            "ok",
            await TryAsync(
                new
                {
                    name = "gina",
                    password = Password,
                    code = recovery[0],
                    newCode = CodeOf(key),
                }
            )
        );
        Assert.Equal("session.code-refused", await TryAsync("gina", recovery[1]));
        Assert.Equal(
            "ok",
            await TryAsync(
                new
                {
                    name = "gina",
                    password = Password,
                    code = CodeOf(key, 1),
                    removeSecondFactor = true,
                }
            )
        );
        Assert.Equal("ok", await TryAsync(new { name = "gina", password = Password }));
        (await dev.Admin.SendAsync(HttpMethod.Delete, "people/hugo")).Dispose();
        await dev.Admin.PutAsync("people/hugo", new { password = Password });
        Assert.Equal("ok", await TryAsync(new { name = "hugo", password = Password }));
    }

    [Fact]
    public async Task The_key_and_recovery_codes_are_neither_stored_in_clear_nor_repeated()
    {
        var (key, recovery) = await EnrollAsync("ida");
        var credentials = new { name = "ida", password = Password };
        var first = await dev.Admin.PostAsync("session/second-factor", credentials, key: "same");
        var second = await dev.Admin.PostAsync("session/second-factor", credentials, key: "same");
        await dev.Admin.AuditedAsync("set up the second factor of ida");

        Assert.NotEqual(first.Field("key"), second.Field("key"));
        var readable = string.Concat((await dev.DocumentsAsync()).Values) + await dev.Admin.GetAsync("people");
        foreach (var secret in (string[])[key, first.Field("key"), recovery[0]])
        {
            Assert.DoesNotContain(secret, readable, StringComparison.Ordinal);
            Assert.Null(await dev.FileWithAsync(secret));
        }
    }

    [Fact]
    public async Task Restoring_an_older_configuration_keeps_a_factor_working()
    {
        using var agent = dev.OnSocket("agent.sock");
        var backup = await agent.GetByteArrayAsync("v1/backup");
        var (key, _) = await EnrollAsync("jon");

        await dev.Admin.PostAsync("restore", new { backup, dryRun = false });

        Assert.Equal("ok", await TryAsync("jon", CodeOf(key, 1)));
    }

    [Fact]
    public async Task A_factor_is_restored_into_a_new_cluster_with_the_cluster_key()
    {
        var (key, _) = await EnrollAsync("kim");
        using var agent = dev.OnSocket("agent.sock");
        var backup = await agent.GetByteArrayAsync("v1/backup");
        var clusterKey = await File.ReadAllTextAsync(Path.Join(dev.State, "cluster.key"));
        var other = new DevService();
        try
        {
            await other.InitializeAsync();

            await other.Admin.PostAsync(
                "restore",
                new
                {
                    backup,
                    dryRun = false,
                    clusterKey,
                }
            );
            await other.RestartManagementAsync();

            var session = await other.Admin.PostAsync(
                "session",
                new
                {
                    name = "kim",
                    password = Password,
                    code = CodeOf(key, 1),
                }
            );
            Assert.Equal("kim", session.Field("name"));
        }
        finally
        {
            await other.DisposeAsync();
        }
    }

    private async Task<string> BeginAsync(string name) =>
        (await dev.Admin.PostAsync("session/second-factor", new { name, password = Password })).Field("key");

    private async Task<(string Key, string[] RecoveryCodes)> EnrollAsync(string name)
    {
        await dev.Admin.PutAsync($"people/{name}", new { password = Password });
        var key = await BeginAsync(name);
        using var client = new ApiClient(dev.Address);
        var session = await client.PostAsync(
            "session",
            new
            {
                name,
                password = Password,
                newCode = CodeOf(key),
            }
        );
        return (key, [.. session.GetProperty("recoveryCodes").EnumerateArray().Select(code => code.GetString()!)]);
    }

    private Task<string> TryAsync(string name, string code) =>
        TryAsync(
            new
            {
                name,
                password = Password,
                code,
            }
        );

    /// <returns>"ok", or the error code.</returns>
    private async Task<string> TryAsync(object signIn)
    {
        using var client = new ApiClient(dev.Address);
        using var answer = await client.SendAsync(HttpMethod.Post, "session", signIn);
        Assert.Equal(answer.StatusCode == HttpStatusCode.OK, client.Cookie is not null);
        if (!answer.IsSuccessStatusCode)
            return (await answer.Content.ReadFromJsonAsync<JsonElement>()).Field("code");
        await client.GetAsync("session");
        return "ok";
    }
}
