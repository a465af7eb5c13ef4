using System.Collections.Concurrent;
using System.Text.Json;
using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.Lab.Linux;
using Xunit;
using static Holdfast.EndToEnd.Tests.Syncs.LabSync;

namespace Holdfast.EndToEnd.Tests.Syncs;

/// <summary>What administrators do with the syncs of a healthy cluster.</summary>
[Collection(SharedByRoles.Name)]
[Tier(Tier.Lab), Area(Area.Sync)]
public sealed class SyncTests(ThreePatientNodes lab) : IAsyncLifetime
{
    public Task InitializeAsync() => lab.ReadyAsync();

    public Task DisposeAsync() => Task.CompletedTask;

    [ClusterFact]
    [Smoke]
    public async Task Three_endpoints_keep_both_sides_of_a_conflict_and_undo_a_confirmed_mass_deletion()
    {
        var (a, b, c) = (lab["a"], lab["b"], lab["c"]);
        await using var sync = new LabSync(lab, "offices");
        var (x, y, z) = (sync.Folder("x"), sync.Folder("y"), sync.Folder("z"));
        await a.ShellAsync(
            $"mkdir -p {x}/old {y} {z}; echo from-x >{x}/plan; echo from-y >{y}/plan; echo x >{x}/skip.tmp; "
                + $"for i in $(seq 20); do echo $i >{x}/old/$i; done"
        );

        // An earlier cluster left a higher epoch, which this one must overtake.
        var state = $"{z}/.holdfast/sync/offices";
        await c.ShellAsync($"umask 077; mkdir -p {state}; echo 1 {1L << 50} >{state}/epoch");
        await sync.ApplyAsync(
            $$"""
            rule: multi-way
            user: root
            exclude: ["*.tmp"]
            endpoints:
              x: { node: a, path: {{x}} }
              y: { node: b, path: {{y}} }
              z: { node: c, path: {{z}} }
            """
        );

        await sync.StatusAsync(
            status => status.Text("state") == "idle" && status.GetProperty("totals").Number("conflicts") > 0,
            "the conflict is counted"
        );
        var conflict = (await sync.QueryAsync("conflicts")).GetProperty("conflicts")[0];
        string?[] Versions() => [Read(c, $"{z}/plan"), Read(c, $"{z}/{conflict.Text("copy")}")];
        await Safety.CheckAsync(() =>
            sync.UntilAsync(
                () => Task.FromResult(Versions() is ["from-x", "from-y"] or ["from-y", "from-x"]),
                "z has both versions"
            )
        );
        Assert.Null(Read(c, $"{z}/skip.tmp"));

        await b.ShellAsync($"mv {y}/old {y}/../removed");
        var held = await sync.StateAsync("held");
        Assert.Equal(20, held.GetProperty("held").Number("deletions"));
        Assert.Equal(("20", "20"), (Read(a, $"{x}/old/20"), Read(c, $"{z}/old/20")));
        await sync.CommandAsync("confirm", "--yes");
        await sync.ArrivesAsync(a, $"{x}/old/7", null);
        await sync.ArrivesAsync(c, $"{z}/old/7", null);
        await sync.StateAsync("idle");

        string[] undo = ["sync", "undo", "--sync", "offices", "z", "old"];
        await Safety.CheckAsync(() =>
            sync.UntilAsync(
                async () => (await lab.Cluster.QueryAsync(a, [.. undo, "--list"])).Number("total") == 21,
                "z has kept all deleted files and their directory"
            )
        );
        Assert.Equal(21, (await lab.Cluster.QueryAsync(a, undo)).Number("total"));
        await sync.ArrivesAsync(b, $"{y}/old/7", "7");
        await sync.ArrivesAsync(a, $"{x}/old/7", "7");
    }

    [ClusterFact]
    public async Task A_scheduled_sync_is_tested_and_previewed_then_runs_as_its_account_from_the_journal()
    {
        var (a, b) = (lab["a"], lab["b"]);
        await using var sync = new LabSync(lab, "nightly");
        var (source, copy) = (sync.Folder("source"), sync.Folder("copy"));
        await a.ShellAsync($"mkdir -p {source}/quiet {copy}; echo one >{source}/quiet/file");
        var settings = $$"""
            rule: mirror
            source: source
            schedule: "0 0 1 1 *"
            endpoints:
              source: { node: a, path: {{source}}, user: root }
              copy: { node: b, path: {{copy}}, user: nobody }
            """;
        var file = await a.WriteAsync(sync.Document(settings));

        var test = await lab.Cluster.TryCommandAsync(a, "sync", "test", "-f", file, "--json");
        Assert.NotEqual(0, test.ExitCode);
        Assert.Contains($"nobody cannot write to {copy}", test.Output, StringComparison.Ordinal);
        Assert.Contains("root can read", test.Output, StringComparison.Ordinal);
        await b.ShellAsync($"chown nobody {copy}");
        var preview = await lab.Cluster.QueryAsync(a, "sync", "preview", "-f", file);
        Assert.Equal(2, preview.GetProperty("counts").Number("create"));
        Assert.Equal("", await a.ShellAsync($"ls -A {copy}; find {source} -name .holdfast"));

        await sync.ApplyAsync(settings);
        Assert.Contains("quiet", await ReadDuringRunAsync(sync, source));
        Assert.Equal("nobody\none\n", await b.ShellAsync($"stat -c %U {copy}/quiet/file; cat {copy}/quiet/file"));

        await a.ShellAsync($"echo two >{source}/new");
        Assert.DoesNotContain("quiet", await ReadDuringRunAsync(sync, source));
        Assert.Equal("two", Read(b, $"{copy}/new"));
        await sync.StatusAsync(
            status => Endpoint(status, "source").Text("detection").EndsWith("notify", StringComparison.Ordinal),
            "the status names the source's watcher"
        );
    }

    [ClusterFact]
    public async Task A_file_that_is_open_at_one_endpoint_is_locked_at_the_other_until_the_lock_is_broken()
    {
        var (a, b) = (lab["a"], lab["b"]);
        await using var sync = new LabSync(lab, "locked");
        var (here, there) = (sync.Folder("here"), sync.Folder("there"));
        await a.ShellAsync($"mkdir -p {here} {there}; echo draft >{here}/budget");
        await sync.ApplyAsync(
            $$"""
            rule: multi-way
            user: root
            locking: true
            endpoints:
              here: { node: a, path: {{here}} }
              there: { node: b, path: {{there}} }
            """
        );
        await sync.ArrivesAsync(b, $"{there}/budget", "draft");
        await sync.StateAsync("idle");
        async Task<bool> CanOpenAsync() =>
            (await b.RunAsync(["sh", "-c", $": >>{there}/budget"], ClusterFixture.Limit)).ExitCode == 0;

        var editor = a.Start(["sh", "-c", $"exec sleep infinity 3>>{here}/budget"]);
        try
        {
            await sync.UntilAsync(
                async () => (await a.LookAsync("syncs/locked/locks"))?.Number("total") == 1,
                "the lock is listed"
            );
            var held = (await sync.QueryAsync("locks")).GetProperty("locks")[0];
            Assert.Equal(("budget", "here"), (held.Text("path"), held.Text("endpoint")));
            Assert.False(await CanOpenAsync());

            await sync.CommandAsync("unlock", "budget", "--yes");
            await sync.UntilAsync(CanOpenAsync, "the other copy can be opened");
        }
        finally
        {
            if (editor.Id is { } id)
                a.TrySend(id, Signal.Kill);
        }
    }

    /// <summary>Runs the sync, and returns the names in the directory that were listed or read meanwhile.</summary>
    private async Task<string[]> ReadDuringRunAsync(LabSync sync, string directory)
    {
        ConcurrentBag<string> read = [];
        using var watcher = new FileSystemWatcher(Outside(sync.Asked, directory));
        watcher.NotifyFilter = NotifyFilters.LastAccess;
        watcher.Changed += (_, change) => read.Add(change.Name!);
        watcher.EnableRaisingEvents = true;

        var before = await sync.StatusAsync(status => status.Text("node") != "", "the sync is placed");
        await sync.CommandAsync("start");
        await sync.StatusAsync(
            status =>
                LastRun(status).Text("state") == "completed"
                && LastRun(status).Text("id") != LastRun(before).Text("id"),
            "the run is completed"
        );

        // Events arrive in order, so all of the run's precede this one.
        await sync.Asked.ShellAsync($"echo >>{directory}/marker");
        await lab.UntilAsync(() => read.Contains("marker"), "the marker's event");
        await sync.Asked.ShellAsync($"rm {directory}/marker");
        return [.. read];
    }

    private static JsonElement LastRun(JsonElement sync) => sync.TryGetProperty("lastRun", out var run) ? run : default;
}
