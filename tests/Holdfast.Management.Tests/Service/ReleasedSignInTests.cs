using System.Net;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace Holdfast.Management.Tests.Service;

/// <summary>This build takes over the state of a released one, whose record format is older.</summary>
[Tier(Tier.Integration), Area(Area.Upgrade), Slow]
public sealed class ReleasedSignInTests
{
    private const string Password = "a long enough one";
    private static readonly string Released = Path.Join(DevService.Root(), "artifacts/released/c1d8ed89/holdfast");

    [ReleasedFact]
    public async Task Released_credentials_and_approvals_work_and_new_features_wait_for_the_format()
    {
        using var state = new TempDirectory("hfm");
        var address = FreeAddress();
        using ApiClient admin = new(address),
            second = new(address),
            script = new(address);
        JsonElement approval = default;
        await RunAsync(Released, state, address, async process =>
        {
            await process.WaitForOutputAsync("one-time password");
            await admin.SignInAsync(
                "admin",
                Regex.Match(process.Output, "admin with ([a-z0-9-]+)").Groups[1].Value,
                Password
            );
            await admin.PutAsync("people/second", new { level = "admin", password = Password });
            await admin.PutAsync("people/third", new { password = Password });
            var token = await admin.PostAsync(
                "tokens",
                new
                {
                    name = "old",
                    level = "viewer",
                    expires = TimeProvider.System.GetUtcNow().AddDays(1),
                }
            );
            script.Http.DefaultRequestHeaders.Authorization = new("Bearer", token.Field("token"));
            await admin.PutAsync("settings", new { secondPerson = new { all = true } });
            using var asked = await admin.SendAsync(HttpMethod.Delete, "people/third");
            approval = JsonElement.Parse(await asked.Content.ReadAsStringAsync()).GetProperty("approval");
        });

        await RunAsync(Path.Join(DevService.Root(), "dist/holdfast"), state, address, async process =>
        {
            await process.WaitForOutputAsync("The console is at");
            Assert.Equal("admin", (await admin.GetAsync("session")).Field("name"));
            Assert.Equal("token old", (await script.GetAsync("session")).Field("name"));
            await second.SignInAsync("second", Password);
            var done = await second.PostAsync(
                $"approvals/{approval.Field("id")}/approve",
                new { digest = approval.Field("digest") }
            );
            Assert.Equal("done", done.GetProperty("approval").Field("state"));

            var notYet = (HttpStatusCode.Conflict, "format.not-yet");
            var url = "http://127.0.0.1:1";
            (string Path, object Body)[] newer =
            [
                (
                    "channels/c",
                    new
                    {
                        name = "c",
                        minSeverity = "info",
                        webhook = new { url },
                    }
                ),
                ("channels/c", new { name = "c", webhook = new { url, format = "teams" } }),
                ("people/anna@example.org", new { password = Password }),
                ("settings", new { secondPerson = new { all = true }, trustedProxies = (string[])["127.0.0.1"] }),
            ];
            foreach (var (path, body) in newer)
                Assert.Equal(notYet, await admin.RefusedAsync(HttpMethod.Put, path, body));
            var client = new
            {
                issuer = "http://127.0.0.1:1",
                clientId = "c",
                clientSecret = "s",
            };
            Assert.Equal(
                notYet,
                await admin.RefusedAsync(
                    HttpMethod.Post,
                    "session/second-factor",
                    new { name = "admin", password = Password }
                )
            );
            Assert.Equal(notYet, await admin.RefusedAsync(HttpMethod.Put, "second-factor", new { required = true }));
            Assert.Equal(notYet, await admin.RefusedAsync(HttpMethod.Put, "sso/secret", client));
            using var policy = new StringContent(
                "{ kind: Policy, name: p, fleet: [{ label: a, paths: [/a] }], schedule: every 1h }"
            );
            Assert.Equal(notYet, await admin.RefusedAsync(HttpMethod.Post, "apply", policy));
            Assert.Equal(
                notYet,
                await admin.RefusedAsync(
                    HttpMethod.Put,
                    "alert-rules/x",
                    new
                    {
                        name = "x",
                        trigger = "token-expiring",
                        severity = "warning",
                    }
                )
            );
        });

        // A rollback reads what this build wrote.
        await RunAsync(Released, state, address, async process =>
        {
            await process.WaitForOutputAsync("The console is at");
            Assert.Equal("second", (await second.GetAsync("session")).Field("name"));
            Assert.Equal("token old", (await script.GetAsync("session")).Field("name"));
        });
    }

    private static async Task RunAsync(string program, TempDirectory state, Uri address, Func<TestProcess, Task> steps)
    {
        using var process = TestProcess.Start(program, "dev", "--state", state.Path, "--listen", address.Authority);
        try
        {
            await steps(process);
        }
        finally
        {
            process.Signal(ProcessSignal.Interrupt);
            await process.WaitForExitAsync();
        }
    }

    private static Uri FreeAddress() => new($"http://127.0.0.1:{TestPorts.Reserve()}/");

    private sealed class ReleasedFactAttribute : FactAttribute
    {
        public ReleasedFactAttribute() => Skip = File.Exists(Released) ? null : "Needs ./build --released.";
    }
}
