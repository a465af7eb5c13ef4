using System.Diagnostics.CodeAnalysis;
using Holdfast.Management.Tests.Service;

namespace Holdfast.Management.Tests.Syncs;

/// <summary>An apply, its dry run and <c>sync test</c> compare a change with what exists.</summary>
[SuppressMessage("Design", "CA1001", Justification = "xunit calls DisposeAsync.")]
[Tier(Tier.Integration), Area(Area.Sync), Slow]
public sealed class SyncChangeTests(DevService dev) : IClassFixture<DevService>, IAsyncLifetime
{
    private readonly SyncFolders _folders = new();
    private string? _node;

    private string Declaration => Path.Join(_folders.Root, "sync.yaml");

    public async Task InitializeAsync() => _node = (await dev.Admin.GetAsync("cluster")).Text("answeredBy");

    public async Task DisposeAsync()
    {
        await dev.TryAsync(["sync", "delete", "projects", "--yes"]);
        await Wait.UntilAsync(async () => (await dev.TryAsync(["role", "show", "projects"])).ExitCode != 0);
        _folders.Dispose();
    }

    [RootTheory]
    [InlineData("nobody", "root", "rule: multi-way")]
    [InlineData("root", "nobody", "rule: mirror, source: hq")]
    public async Task An_account_that_cannot_open_the_state_is_refused_with_a_command_that_helps(
        string before,
        string after,
        string rule
    )
    {
        TestProcess.Run("chown", "-R", "nobody", _folders.Root).Succeeded();
        Declare(rule, before);
        await StartAsync();
        File.WriteAllText(_folders.Hq("plan.txt"), "second");
        await SyncFolders.WaitForAsync(_folders.Branch("plan.txt"), "second");

        Declare(rule, after);
        Assert.Matches("state +failed", await RunAsync(5, "sync", "test"));
        Assert.Contains($"belongs to {before}", await RunAsync(5, "sync", "preview"));
        Assert.Contains($"belongs to {before}", await RunAsync(2, "apply", "--dry-run"));
        var commands = SyncRefusals.OwnerChanges(await RunAsync(2, "apply"));
        Assert.Equal(2, commands.Count);

        await SyncFolders.StopAsync(dev, "projects", _folders.Root);
        commands.ForEach(command => TestProcess.Run("sh", "-c", command).Succeeded());
        await RunAsync(0, "sync", "test");
        await RunAsync(0, "apply");
        await dev.RunAsync(0, ["role", "start", "projects", "--wait"]);
        File.WriteAllText(_folders.Hq("plan.txt"), "third");
        await SyncFolders.WaitForAsync(_folders.Branch("plan.txt"), "third");
        await dev.RunAsync(0, ["sync", "undo", "--sync", "projects", "branch", "--list"]);
        var kept = TestProcess.Run("grep", "-rlx", "first", _folders.Branch(".holdfast")).Succeeded().Trim();
        Assert.Equal("nobody", TestProcess.Run("stat", "-c", "%U", kept).Succeeded().Trim());
    }

    [Fact]
    public async Task A_mirror_in_the_opposite_direction_is_refused()
    {
        Declare("rule: mirror, source: hq");
        await StartAsync();

        Declare("rule: mirror, source: branch", name: "inbound");

        foreach (
            var command in (string[][])
                [
                    ["sync", "test"],
                    ["apply", "--dry-run"],
                    ["apply"],
                ]
        )
            Assert.Matches("form a cycle.*sync inbound.*sync projects", await RunAsync(2, command));
        Assert.DoesNotContain("inbound", await dev.RunAsync(0, ["sync", "list"]));
    }

    [Theory]
    [InlineData("rule: mirror, source: hq")]
    [InlineData("rule: multi-way")]
    public async Task Unrelated_data_at_a_known_endpoint_is_announced_and_held(string rule)
    {
        Declare(rule);
        await StartAsync();
        var other = Directory.CreateDirectory(Path.Join(_folders.Root, "other")).FullName;
        for (var index = 0; index < SyncFolders.Reports; index++)
            File.WriteAllText(Path.Join(other, $"photo{index}"), $"photo {index}");

        if (rule == "rule: multi-way")
        {
            var third = Directory.CreateDirectory(Path.Join(_folders.Root, "third")).FullName;
            Declare(rule, hq: other, more: $"third: {{ node: {_node}, path: {third} }},");
            Assert.Contains("add endpoints in a later apply", await RunAsync(2, "apply"));
        }

        Declare(rule, hq: other);

        Assert.Matches("hq .* data +failed", await RunAsync(5, "sync", "test"));
        Assert.Contains("endpoints.hq: The brake would hold", await RunAsync(0, "apply", "--dry-run"));
        Assert.Contains("holdfast sync confirm projects", await RunAsync(0, "apply"));
        await dev.Admin.WaitForAsync("syncs/projects", detail => detail.GetProperty("sync").Text("state") == "held");
        Assert.Equal("first", File.ReadAllText(_folders.Branch("plan.txt")));
        Assert.False(File.Exists(_folders.Branch("photo0")));
    }

    [Fact]
    public async Task A_restored_configuration_pauses_a_sync_only_if_it_changes_it()
    {
        var backup = Path.Join(_folders.Root, "cluster.backup");
        Declare("rule: mirror, source: hq");
        await StartAsync();
        await dev.RunAsync(0, ["cluster", "backup", backup]);
        Assert.DoesNotContain("paused", await dev.RunAsync(0, ["cluster", "restore", backup, "--dry-run"]));
        Declare("rule: mirror, source: branch");
        await RunAsync(0, "apply");
        await dev.RunAsync(0, ["role", "stop", "projects", "--wait"]);
        File.WriteAllText(_folders.Branch("plan.txt"), "second");

        Assert.Contains("paused: projects", await dev.RunAsync(0, ["cluster", "restore", backup, "--yes"]));

        await Wait.UntilAsync(async () =>
            (await dev.TryAsync(["sync", "preview", "projects"])).Output.Contains("plan.txt", StringComparison.Ordinal)
        );
        Assert.Matches("projects +mirror +paused", await dev.RunAsync(0, ["sync", "list"]));
        Assert.Equal("second", File.ReadAllText(_folders.Branch("plan.txt")));
    }

    private void Declare(
        string rule,
        string? user = null,
        string name = "projects",
        string? hq = null,
        string more = ""
    ) =>
        File.WriteAllText(
            Declaration,
            $$"""
            { kind: Sync, name: {{name}}, {{rule}}, user: {{user ?? Environment.UserName}}, endpoints: {
              hq: { node: {{_node}}, path: {{hq ?? _folders.Hq()}} }, {{more}}
              branch: { node: {{_node}}, path: {{_folders.Branch()}} } } }
            """
        );

    private async Task StartAsync()
    {
        Assert.DoesNotContain("warning", await RunAsync(0, "apply"));
        await SyncFolders.WaitForAsync(_folders.Branch("plan.txt"), "first");
        await dev.Admin.WaitForAsync("syncs/projects", detail => detail.GetProperty("sync").Text("state") == "idle");
    }

    private Task<string> RunAsync(int exitCode, params string[] command) =>
        dev.RunAsync(exitCode, [.. command, "-f", Declaration]);
}
