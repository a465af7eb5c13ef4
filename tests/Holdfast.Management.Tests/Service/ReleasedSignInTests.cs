using System.Text.Json;
using System.Text.RegularExpressions;

namespace Holdfast.Management.Tests.Service;

/// <summary>This build takes over the state of a released one, whose record format is older.</summary>
[Tier(Tier.Integration), Area(Area.Upgrade), Slow]
public sealed class ReleasedSignInTests
{
    private const string Password = "a long enough one";

    [ReleasedFact]
    public async Task Released_credentials_and_approvals_work_after_an_upgrade_and_after_a_rollback()
    {
        using var state = new TempDirectory("hfm");
        var address = FreeAddress();
        using ApiClient admin = new(address),
            second = new(address),
            script = new(address);
        JsonElement approval = default;
        await RunAsync(LastRelease.Program, state, address, async process =>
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
        });

        // A rollback reads what this build wrote.
        await RunAsync(LastRelease.Program, state, address, async process =>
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
        public ReleasedFactAttribute() => Skip = File.Exists(LastRelease.Program) ? null : "Needs ./build --released.";
    }
}
