using System.Net;
using System.Text.Json;
using Holdfast.Management.Tests.Service;

namespace Holdfast.Management.Tests.Syncs;

/// <summary>Has its own cluster, because it leaves alerts and approval settings behind.</summary>
[Tier(Tier.Integration), Area(Area.Sync)]
public sealed class SyncCommandTests(DevService dev) : IClassFixture<DevService>
{
    private ApiClient Api => dev.Admin;

    [Fact]
    [Slow]
    public async Task A_sync_is_operated_with_commands_and_guarded_by_alerts_and_approvals()
    {
        using var folders = new SyncFolders();
        var file = Path.Join(folders.Root, "sync.yaml");
        var node = (await Api.GetAsync("cluster")).Text("answeredBy");
        await File.WriteAllTextAsync(file, Declaration(node, folders, folders.Branch("missing")));
        Assert.Contains("Some checks failed.", await RunAsync(exitCode: 5, "sync", "test", "-f", file));
        var locking = WithLocking(Declaration(node, folders, folders.Branch()));
        await File.WriteAllTextAsync(file, locking.Replace("user: root", "user: nobody", StringComparison.Ordinal));
        Assert.Contains("locking: needs user: root", await RunAsync(exitCode: 2, "sync", "test", "-f", file));
        await File.WriteAllTextAsync(file, Declaration(node, folders, folders.Branch()));
        Assert.Contains("1 sync (projects)", await RunAsync(0, "config", "check", file));
        Assert.Matches(@"create +branch +5 B +plan\.txt", await SyncAsync("preview", "-f", file));
        Assert.Empty(Directory.GetFileSystemEntries(folders.Branch()));

        Assert.Contains("Sync projects: created.", await RunAsync(0, "apply", "-f", file, "--wait"));
        await SyncFolders.WaitForAsync(folders.Branch("plan.txt"), "first");
        await WaitForStateAsync("idle");
        Assert.Contains("All checks passed.", await SyncAsync("test", "projects"));
        Assert.Matches("projects +mirror +idle", await SyncAsync("list"));
        Assert.Contains("does not lock files", await SyncAsync("locks", "projects"));

        await RunAsync(0, "cluster", "stop", "--yes");
        Assert.Equal("released", (await Api.GetAsync("roles/projects")).GetProperty("summary").Text("phase"));
        await RunAsync(0, "cluster", "start");
        await WaitForStateAsync("idle");

        await HoldAsync(folders);
        await ConfirmWithApprovalAsync(folders);

        await SyncAsync("pause", "projects");
        await SyncFolders.WaitForPauseAsync(Api, "projects");
        Assert.Matches(@"deleted +8 B +reports/7\.txt", await SyncAsync("undo", "--sync", "projects", "branch"));
        var restored = await SyncAsync("undo", "--sync", "projects", "branch", "reports");
        Assert.Contains("Restored 31 items", restored); // The files and their directory
        Assert.Contains("copy them to hq", restored);
        Assert.Equal("report 7", await File.ReadAllTextAsync(folders.Branch("reports/7.txt")));

        await RunAsync(0, "delete", "-f", file);
        await Api.WaitForAsync("syncs", list => list.GetProperty("syncs").GetArrayLength() == 0);
        Assert.Contains("sync.not-found", await RunAsync(exitCode: 3, "sync", "show", "projects"));
        Assert.True(File.Exists(folders.Branch("plan.txt")));
    }

    [RootFact]
    public async Task The_test_of_a_sync_checks_its_locking()
    {
        using var folders = new SyncFolders();
        var file = Path.Join(folders.Root, "sync.yaml");
        var node = (await Api.GetAsync("cluster")).Text("answeredBy");
        await File.WriteAllTextAsync(file, WithLocking(Declaration(node, folders, folders.Branch())));

        Assert.Matches("locking +ok", await SyncAsync("test", "-f", file));
    }

    private static string WithLocking(string declaration) =>
        declaration.Replace("mirror\nsource: hq", "multi-way\nlocking: true", StringComparison.Ordinal);

    private static string Declaration(string? node, SyncFolders folders, string destination) =>
        $$"""
            kind: Sync
            name: projects
            rule: mirror
            source: hq
            user: {{Environment.UserName}}
            endpoints:
              hq: { node: {{node}}, path: {{folders.Hq()}} }
              branch: { node: {{node}}, path: {{destination}} }
            """;

    private async Task HoldAsync(SyncFolders folders)
    {
        folders.RemoveReports();

        // The list may still have a pending alert from the time when the sync was starting.
        await Api.WaitForAsync("alerts?subject=sync:projects", page =>
            Items(page) is [var alert] && alert.Text("rule") == "sync-held"
        );
        var metrics = await Api.Http.GetStringAsync("metrics");
        Assert.Contains("holdfast_sync_held{sync=\"projects\"} 1\n", metrics);
        Assert.Contains("# TYPE holdfast_sync_saved_bytes_total counter\n", metrics);
        Assert.Contains("holdfast_sync_endpoint_available{sync=\"projects\",endpoint=\"hq\"} 1\n", metrics);
        Assert.Contains("  reports/0.txt\n", await SyncAsync("show", "projects"));
        Assert.Contains("sync.not-held", await RunAsync(exitCode: 4, "sync", "confirm", "projects", "--id", "old"));
    }

    private async Task ConfirmWithApprovalAsync(SyncFolders folders)
    {
        var shown = JsonElement.Parse(await SyncAsync("show", "projects", "--json"));
        var decision = new { id = shown.GetProperty("sync").GetProperty("held").Text("id") };
        using var operatorToken = await dev.WithTokenAsync("operator");
        var refusal = await operatorToken.RefusedAsync(HttpMethod.Post, "syncs/projects/confirm", decision);
        Assert.Equal(HttpStatusCode.Forbidden, refusal.Status);

        using var second = new ApiClient(dev.Address);
        await Api.PutAsync("people/second", new { level = "admin", password = "a long enough one" });
        await second.SignInAsync("second", "a long enough one");
        await Api.PutAsync("settings", new { secondPerson = new { acts = (string[])["sync.confirm", "sync.undo"] } });
        var undo = new Dictionary<string, object> { ["endpoint"] = "branch", ["since"] = DateTimeOffset.UnixEpoch };
        Assert.True((await Api.PostAsync("syncs/projects/undo", undo)).TryGetProperty("approval", out _));
        undo["dryRun"] = true;
        var dryRun = await Api.RefusedAsync(HttpMethod.Post, "syncs/projects/undo", undo);
        Assert.Equal(HttpStatusCode.NotFound, dryRun.Status); // It ran without approval, and no version is kept yet.
        var approval = (await Api.PostAsync("syncs/projects/confirm", decision)).GetProperty("approval");
        await WaitForStateAsync("held");
        Assert.Equal(SyncFolders.Reports, Directory.GetFiles(folders.Branch("reports")).Length);

        await second.PostAsync($"approvals/{approval.Text("id")}/approve", new { digest = approval.Text("digest") });

        await Api.WaitForAsync("alerts?subject=sync:projects", page => Items(page).Length == 0);
        await WaitForStateAsync("idle");
        Assert.False(File.Exists(folders.Branch("reports/7.txt")));
        await Api.WaitForAsync("audit", page =>
            page.ToString().Contains("syncs/projects/confirm", StringComparison.Ordinal)
        );
    }

    private static JsonElement[] Items(JsonElement page) => [.. page.GetProperty("items").EnumerateArray()];

    private Task<JsonElement> WaitForStateAsync(string state) =>
        Api.WaitForAsync("syncs/projects", detail => detail.GetProperty("sync").Text("state") == state);

    private Task<string> SyncAsync(params string[] arguments) => RunAsync(0, ["sync", .. arguments]);

    private Task<string> RunAsync(int exitCode, params string[] arguments) => dev.RunAsync(exitCode, arguments);
}
