using System.Net;
using System.Net.Sockets;
using System.Text.Json;

namespace Holdfast.Management.Tests.Service;

/// <summary>A vault on a server that asks who is there: jobs, copies, restores and looks have its login, and nobody else sees it.</summary>
[Collection(DevCollection.Name)]
[Tier(Tier.Integration), Area(Area.Management)]
public sealed class VaultLoginTests(DevService dev) : IAsyncLifetime
{
    private const string Secret = "anna-alone-knows-this";
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(5);
    private readonly TempDirectory _folder = new("hfm-login");
    private readonly CancellationTokenSource _ending = new();
    private readonly int _port = TestPorts.Reserve();
    private TestProcess? _server;
    private Task<string?> _seen = Task.FromResult<string?>(null);

    private string Place => $"rest:http://127.0.0.1:{_port}/anna/files/";

    public async Task InitializeAsync()
    {
        await File.WriteAllTextAsync(In("login"), Secret);
        await File.WriteAllTextAsync(In("key"), "a password");
        using (var user = Run("vault-server", "user", "anna", "--user-password-file", In("login"))) await File.WriteAllTextAsync(In("users"), (await user.WaitForExitAsync()).Succeeded());

        _server = Run("vault-server", "--data", Directory.CreateDirectory(In("data")).FullName, "--listen", $"127.0.0.1:{_port}", "--users", In("users"));
        await Wait.UntilAsync(() => Answers(_port));
        _seen = Task.Run(WatchProcessesAsync);
    }

    public async Task DisposeAsync()
    {
        await _ending.CancelAsync();
        _server?.Dispose();
        _ending.Dispose();
        _folder.Dispose();
    }

    [Fact]
    [Slow]
    public async Task Everything_that_the_service_does_with_the_vault_has_its_login_and_nothing_that_is_shown_or_kept_has()
    {
        Assert.Equal((HttpStatusCode.BadRequest, "vault.invalid"), await dev.Admin.RefusedAsync(HttpMethod.Put, "vaults/guarded", new { location = "/srv/vault", passwordFile = In("key"), login = new { user = "anna", password = Secret } }));
        // As restic has it; it is taken out of the address.
        await dev.Admin.PutAsync("vaults/guarded", new { location = $"rest:http://anna:{Secret}@127.0.0.1:{_port}/anna/files/", passwordFile = In("key") });
        await dev.Admin.PutAsync("vaults/near", new { location = In("near"), passwordFile = In("key") });
        var known = (await dev.Admin.GetAsync("vaults")).EnumerateArray().Single(vault => vault.GetProperty("name").GetString() == "guarded");
        Assert.Equal((Place, true), (known.GetProperty("location").GetString(), known.GetProperty("hasLogin").GetBoolean()));
        await dev.Admin.PostAsync("vaults/guarded/create", new { });
        await dev.Admin.PostAsync("vaults/near/create", new { like = "guarded" });

        await File.WriteAllTextAsync(Path.Combine(Directory.CreateDirectory(In("papers")).FullName, "letter"), "Dear reader");
        using (var declaration = new StringContent($$"""
            kind: Policy
            name: guarded
            user: {{Environment.UserName}}
            things: [ { tree: {{In("papers")}}, node: {{(await dev.Admin.GetAsync("nodes"))[0].GetProperty("name").GetString()}} } ]
            vaults: [guarded]
            schedule: on-demand
            """)) await dev.Admin.PostAsync("apply", declaration);
        var job = (await dev.Admin.GetAsync("jobs")).EnumerateArray().Where(each => each.Text("kind") == "backup")
            .Select(each => each.GetProperty("name").GetString()!)
            .Single(name => name.StartsWith("guarded-", StringComparison.Ordinal));
        await dev.Admin.PostAsync($"jobs/{job}/run");
        await EndOfAsync(job);
        await dev.Admin.PostAsync("vaults/guarded/catalogue");
        var snapshot = Assert.Single((await dev.Admin.GetAsync("snapshots?vault=guarded")).GetProperty("items").EnumerateArray()).GetProperty("id").GetString();
        await EndOfAsync((await dev.Admin.PostAsync("vaults/near/copy", new { from = "guarded" })).GetProperty("job").GetString()!);
        await EndOfAsync((await dev.Admin.PostAsync("restores", new { vault = "guarded", snapshot, target = In("restored"), node = (await dev.Admin.GetAsync("nodes"))[0].GetProperty("name").GetString() })).GetProperty("job").GetString()!);
        Assert.Equal("Dear reader", await File.ReadAllTextAsync(In("restored") + In("papers") + "/letter"));
        // A password on the same input comes after it.
        await dev.Admin.PostAsync("vaults/guarded/keys", new { password = "another password" });
        Assert.Equal(2, (await dev.Admin.GetAsync("vaults/guarded/keys")).GetArrayLength());

        foreach (var list in (string[])["vaults", "audit?limit=500", "events?limit=500", "jobs", $"jobs/{job}", $"roles/{job}", "policies", "operations?limit=500"])
            Assert.DoesNotContain(Secret, (await dev.Admin.GetAsync(list)).GetRawText(), StringComparison.Ordinal);
        Assert.Null(await dev.FileWithAsync(Secret));
        await _ending.CancelAsync();
        Assert.Null(await _seen);

        // With the vault its login is forgotten: whoever makes the place known again has none.
        (await dev.Admin.SendAsync(HttpMethod.Delete, "policies/guarded")).Dispose();
        (await dev.Admin.SendAsync(HttpMethod.Delete, "vaults/guarded")).Dispose();
        await dev.Admin.PutAsync("vaults/guarded", new { location = Place, passwordFile = In("key") });
        using (var refused = await dev.Admin.SendAsync(HttpMethod.Post, "vaults/guarded/test")) Assert.False(refused.IsSuccessStatusCode);
        foreach (var vault in (string[])["guarded", "near"]) (await dev.Admin.SendAsync(HttpMethod.Delete, $"vaults/{vault}")).Dispose();
    }

    /// <summary>The first command line on this machine that has the secret in it; null when none ever had.</summary>
    private async Task<string?> WatchProcessesAsync()
    {
        for (; !_ending.IsCancellationRequested; await Task.Delay(TimeSpan.FromMilliseconds(50), TimeProvider.System))
        {
            foreach (var process in Directory.EnumerateDirectories("/proc").Where(folder => char.IsAsciiDigit(folder["/proc/".Length])))
            {
                try
                {
                    if ((await File.ReadAllTextAsync($"{process}/cmdline")).Contains(Secret, StringComparison.Ordinal)) return process;
                }
                catch (IOException)
                {
                    // It is over.
                }
            }
        }

        return null;
    }

    private async Task EndOfAsync(string job)
    {
        JsonElement? run = null;
        await Wait.UntilAsync(async () => (run = (await dev.Admin.GetAsync($"jobs/{job}")).GetProperty("job").GetProperty("last")).Value.ValueKind == JsonValueKind.Object, limit: Patience);
        Assert.True(run!.Value.GetProperty("state").GetString() == "completed", run.Value.GetRawText());
        if (!job.StartsWith("guarded-", StringComparison.Ordinal)) (await dev.Admin.SendAsync(HttpMethod.Delete, $"roles/{job}")).Dispose(); // Other tests of this service count its jobs.
    }

    private string In(string name) => Path.Combine(_folder.Path, name);

    private static TestProcess Run(params string[] arguments) => TestProcess.Start(Path.Combine(DevService.Root(), "dist", "holdfast"), arguments);

    private static bool Answers(int port)
    {
        try
        {
            using var client = new TcpClient();
            client.Connect(IPAddress.Loopback, port);
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }
}
