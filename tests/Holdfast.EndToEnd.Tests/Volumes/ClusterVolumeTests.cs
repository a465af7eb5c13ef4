using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.Lab.Clusters;
using Holdfast.Lab.Hosts;
using Holdfast.Lab.Linux;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Volumes;

/// <summary>Three nodes use one disk at once.</summary>
[Collection(SharedByVolumes.Name)]
[Tier(Tier.Lab), Area(Area.Volumes)]
public sealed class ClusterVolumeTests(ThreeNodesWithDiskAndStandbys lab) : IAsyncLifetime
{
    private const string Data = LabVolume.Path;
    private const string Journal = $"{Data}/journal";

    private readonly LabVolume _volume = new(lab);

    private LabCluster Cluster => lab.Cluster;

    public Task InitializeAsync() => lab.ReadyAsync();

    public Task DisposeAsync() => Task.CompletedTask;

    [ClusterFact]
    [Smoke]
    public async Task Writers_on_three_nodes_keep_their_files_and_locks_through_a_move_and_a_power_cut()
    {
        await _volume.CreateAsync();
        await Cluster.ApplyAsync(lab["a"], Writer("mode: everywhere"));
        await WriteOnAsync("a", "b", "c");
        await HoldLockAsync(lab["a"], "of-a");
        await HoldLockAsync(lab["c"], "of-c");

        await _volume.MoveAsync("c");
        await WriteOnAsync("a", "b", "c");
        Assert.Equal((false, false), (await CanLockAsync("of-a"), await CanLockAsync("of-c")));

        await lab.RenewedAsync(lab["c"]);
        await lab["c"].PowerOffAsync();
        await _volume.UntilAsync("a=attached b=online c=offline");
        await WriteOnAsync("a", "b");

        Assert.Equal((false, true), (await CanLockAsync("of-a"), await CanLockAsync("of-c")));
        Assert.Equal(["a", "b", "c"], Runs());
        await AssertJournalAsync(lab["b"]);
        await lab["c"].PowerOnAsync();
        await _volume.UntilAsync("a=attached b=online c=online");
        await WriteOnAsync("c");
        await lab["a"].ShellAsync("kill $(cat /tmp/of-a)");
    }

    [ClusterFact]
    public async Task A_stall_of_the_whole_network_freezes_the_writer_and_restarts_nothing()
    {
        await _volume.CreateAsync(fence: "operator");
        await Cluster.ApplyAsync(lab["a"], Writer("preferred-owners: [c]"));
        await WriteOnAsync("c");
        await HoldLockAsync(lab["c"], "of-c");

        await lab.Lab.SilenceAsync();
        try
        {
            foreach (var host in Cluster.Hosts)
            {
                await lab.UntilSafeAsync(
                    async () =>
                        await host.LookAsync("cluster") is { } cluster
                        && cluster.Text("lease") == "suspended"
                        && cluster.GetProperty("roles").EnumerateArray().Any(role => role.Text("state") == "frozen"),
                    $"{host.Name} is suspended, and shows the role as frozen"
                );
            }
        }
        finally
        {
            await lab.Lab.EndSilenceAsync();
        }

        await WriteOnAsync("c");
        Assert.Equal(["c"], Runs());
        Assert.False(await CanLockAsync("of-c"));
        await AssertJournalAsync(lab["b"]);
        await lab["c"].ShellAsync("kill $(cat /tmp/of-c)");
    }

    [ClusterFact]
    public async Task A_role_of_a_lost_node_starts_elsewhere_only_when_the_server_has_ended_that_session()
    {
        await _volume.CreateAsync();
        await Cluster.ApplyAsync(lab["a"], Writer("preferred-owners: [c, b]"));
        await WriteOnAsync("c");

        // The server's configuration is replaced by a rename, which this mount keeps from its sight.
        var server = LabVolume.WorkerOn(lab["a"], "server");
        var hide = $"nsenter -m -t $(pgrep -nf '^[^ ]* volume-worker server')";
        await lab["a"]
            .ShellAsync(
                $"cp -a /run/holdfast/volumes /tmp/old-config; {hide} mount --make-private /run; {hide} mount --bind /tmp/old-config /run/holdfast/volumes"
            );
        await lab["c"].PullCableAsync();
        await lab.UntilAsync(
            async () => (await Cluster.RoleAsync(lab["a"], "app")).Text("owner") == "b",
            "the role is assigned to b"
        );
        await lab.RenewedAsync(lab["b"]);
        await lab.RenewedAsync(lab["b"]);

        Assert.Equal("starting", (await Cluster.RoleAsync(lab["a"], "app")).Text("state"));
        Assert.Empty(lab["b"].Find(arguments => arguments is ["perl", "/opt/services/journal.pl", ..]));
        lab["a"].Send(server, Signal.Kill);
        await WriteOnAsync("b");
        await lab["c"].PlugCableAsync();
        await lab.SettledAsync(lab["c"]);
        await lab["a"].ShellAsync("rm -r /tmp/old-config");
    }

    [ClusterFact]
    public async Task A_node_that_is_cut_off_loses_its_mount_and_its_locks_and_writes_nothing_later()
    {
        await _volume.CreateAsync();
        await Cluster.ApplyAsync(lab["a"], Writer("preferred-owners: [c, b]"));
        await WriteOnAsync("c");
        await HoldLockAsync(lab["c"], "of-c");

        await lab["c"].PullCableAsync();
        await WriteOnAsync("b");

        await lab.UntilAsync(() => CanLockAsync("of-c"), "the lock is released");
        await lab["c"].PlugCableAsync();
        await lab.SettledAsync(lab["c"]);
        await _volume.UntilAsync("a=attached b=online c=online");
        var writers = (await AssertJournalAsync(lab["c"])).Select(line => line[..1]);
        Assert.DoesNotContain("c", writers.SkipWhile(node => node == "c"));
        await lab["c"].ShellAsync("kill $(cat /tmp/of-c)");
    }

    [ClusterFact]
    public async Task A_role_outlives_the_agent_and_the_server_and_leaves_before_a_dead_mount_is_removed()
    {
        await _volume.CreateAsync();
        await Cluster.ApplyAsync(lab["a"], Writer("preferred-owners: [c, b]"));
        await WriteOnAsync("c");

        lab["a"].Send(LabVolume.WorkerOn(lab["a"], "server"), Signal.Kill);
        await lab.ReplaceAgentAsync(lab["c"], "app");
        await WriteOnAsync("c");
        Assert.Equal(["c"], Runs());

        // It ignores errors and is slow to stop, so it would write beneath a mount that was removed too early.
        await Cluster.ApplyAsync(
            lab["a"],
            $$"""
            roles:
              blind:
                shared-volumes: [{{LabVolume.Name}}]
                possible-owners: [c]
                resources:
                  writer:
                    type: process
                    user: root
                    stop-timeout: 1s
                    command: [sh, -c, "trap '' TERM; while :; do touch {{Data}}/blind 2>/dev/null; sleep 0.02; done"]
            """
        );
        await lab.OnlineAsync("blind");
        var epoch = (await Cluster.RoleAsync(lab["a"], "blind")).Text("epoch");
        lab["c"].Send(LabVolume.WorkerOn(lab["c"], "mount"), Signal.Kill);

        await lab.UntilAsync(
            async () =>
                await Cluster.RoleAsync(lab["a"], "blind") is var role
                && role.Text("state") == "online"
                && role.Text("epoch") != epoch,
            "the role is back on a new mount"
        );
        Assert.Equal("", await lab["c"].ShellAsync($"unshare -m sh -ec 'umount -l {Data}; ls {Data}'"));
        await AssertJournalAsync(lab["c"]);
    }

    [ClusterFact]
    public async Task Maintenance_mode_lists_the_affected_roles_and_leaves_the_volume_on_the_attached_node_only()
    {
        await _volume.CreateAsync();
        await Cluster.ApplyAsync(lab["a"], Writer("preferred-owners: [b]"));
        await WriteOnAsync("b");
        Assert.Equal(("attachedHere", "online"), (await StatusOnAsync("a"), await StatusOnAsync("b")));
        await Cluster.RefusedAsync(lab["b"], 4, "role.in-use", "role", "delete", LabVolume.Name, "--yes");
        await Cluster.RefusedAsync(lab["b"], 4, "rehearsal.shared-volume", "rehearse", "app");

        var printed = await Cluster.CommandAsync(lab["b"], "volume", "maintenance", LabVolume.Name);

        Assert.Contains("Role app moves from b to a.", printed, StringComparison.Ordinal);
        var mounted = await Task.WhenAll(Cluster.Hosts.Select(LabVolume.IsMountedAsync));
        Assert.Equal([true, false, false], mounted);
        Assert.Equal("maintenance", await StatusOnAsync("b"));
        await WriteOnAsync("a");
        await Cluster.CommandAsync(lab["c"], "volume", "maintenance", LabVolume.Name, "--end");
        await _volume.UntilAsync("a=attached b=online c=online");
        await AssertJournalAsync(lab["c"]);
    }

    [ClusterFact]
    public async Task A_shutdown_of_the_attached_node_and_a_cluster_stop_end_the_writers_before_their_mounts()
    {
        await _volume.CreateAsync(owners: "preferred-owners: [a, b]");
        foreach (var host in Cluster.Hosts)
            await host.ShellAsync("rm -f /var/lib/holdfast/log/app@*");
        await Cluster.ApplyAsync(lab["a"], Writer("mode: everywhere"));
        await WriteOnAsync("a", "b", "c");

        await lab["a"].StopProductAsync();
        lab["a"].StartProduct();
        await _volume.UntilAsync("a=online b=attached c=online");
        await WriteOnAsync("a", "b", "c");
        Assert.Equal(["a", "a", "b", "c"], Runs());

        try
        {
            await Cluster.CommandAsync(lab["b"], "cluster", "stop", "--yes");
            await _volume.UntilAsync("a=offline b=offline c=offline");
            Assert.DoesNotContain(true, await Task.WhenAll(Cluster.Hosts.Select(LabVolume.IsMountedAsync)));
        }
        finally
        {
            await Cluster.CommandAsync(lab["b"], "cluster", "start");
        }

        await WriteOnAsync("a", "b", "c");
        await AssertJournalAsync(lab["c"]);
        foreach (var host in Cluster.Hosts)
            Assert.DoesNotMatch("write|fsync|journal", await host.ShellAsync("cat /var/lib/holdfast/log/app@*"));
    }

    [ClusterFact]
    public async Task Creating_a_volume_changes_no_disk_and_hides_no_file()
    {
        string[] create = ["volume", "create", LabVolume.Name, "--fence", "lease", "--nodes", "a", "--device"];
        var before = await lab["a"].ShellAsync("head -c 4M /dev/urandom >/tmp/raw; sha256sum /tmp/raw");
        await lab["c"].ShellAsync("mkdir -p /srv/used; touch /srv/used/file");
        await lab["a"]
            .ShellAsync($"mkdir -p /tmp/m; mount {LabVolume.Device} /tmp/m; echo old >/tmp/m/old; umount /tmp/m");

        var raw = await Cluster.RefusedAsync(
            lab["b"],
            2,
            "declaration.invalid",
            [.. create, "/tmp/raw", "--path", Data]
        );
        var used = await Cluster.RefusedAsync(
            lab["b"],
            2,
            "declaration.invalid",
            [.. create, LabVolume.Device, "--path", "/srv/used"]
        );
        await Cluster.CommandAsync(
            lab["b"],
            [.. create, LabVolume.Device, "--path", Data, "--owner-timeout", "1s", "--wait"]
        );

        Assert.Contains("has no file system", raw, StringComparison.Ordinal);
        Assert.Equal(before, await lab["a"].ShellAsync("sha256sum /tmp/raw"));
        Assert.Contains("on node c: /srv/used is not empty", used, StringComparison.Ordinal);
        Assert.Equal("old\n", await lab["c"].ShellAsync($"cat {Data}/old"));
        Assert.Equal("700\n", await lab["a"].ShellAsync("stat -c %a /run/holdfast-volumes"));
        Assert.Matches(@"vol +online +/srv/data +a +a, b, c", await Cluster.CommandAsync(lab["b"], "volume", "list"));

        // Without a server, I/O fails after the owner timeout, and works again once there is one.
        await Cluster.CommandAsync(lab["b"], "resource", "offline", LabVolume.Name, "volume");
        await lab.UntilAsync(
            async () => (await lab["c"].RunAsync(["cat", $"{Data}/old"], ClusterFixture.Limit)).ExitCode != 0,
            "a read fails"
        );
        await _volume.UntilAsync("a=online b=online c=online");
        await Cluster.CommandAsync(lab["b"], "resource", "online", LabVolume.Name, "volume");
        await lab.UntilSafeAsync(
            async () => (await lab["c"].RunAsync(["cat", $"{Data}/old"], ClusterFixture.Limit)).ExitCode == 0,
            "a read works"
        );
    }

    [ClusterFact]
    public async Task The_attached_node_backs_the_volume_up_into_one_chain_and_a_backup_does_not_hold_up_a_move()
    {
        const string vault = "--vault /opt/beats/volume-vault --password-file /opt/beats/key";
        static string Job(string bandwidth) =>
            $$"""
                kind: Job
                name: backup
                run: backup
                user: root
                placement: { with: {{LabVolume.Name}} }
                vault: /opt/beats/volume-vault
                password-file: /opt/beats/key
                paths: [{{Data}}]
                bandwidth: {{bandwidth}}
                """;
        await _volume.CreateAsync();
        await lab["c"]
            .ShellAsync(
                $"head -c 30M /dev/urandom >{Data}/large; echo secret >/opt/beats/key; holdfast vault init {vault}"
            );
        await Cluster.ApplyAsync(lab["a"], Job("64KiB")); // Eight minutes: a move that waited for it would time out.
        await Cluster.CommandAsync(lab["a"], "job", "run", "backup");
        await lab.UntilAsync(
            () => lab["a"].Find(arguments => arguments is [_, "worker", "backup"]).Count > 0,
            "the backup runs on a"
        );

        await Cluster.ApplyAsync(lab["a"], Job("1GiB"));
        await _volume.MoveAsync("b");
        await lab.UntilAsync(
            async () =>
                (await Cluster.QueryAsync(lab["a"], "job", "show", "backup")).GetProperty("runs")[0].Text("state")
                == "completed",
            "the backup completes"
        );
        await _volume.MoveAsync("c");
        await lab.OnlineAsync("backup", lab["c"]);
        await lab["a"].ShellAsync($"echo new >{Data}/small");
        await Cluster.CommandAsync(lab["a"], "job", "run", "backup", "--wait");

        var latest = (await Cluster.QueryAsync(lab["a"], "job", "show", "backup")).GetProperty("runs")[0];
        var figures = latest.GetProperty("figures");
        Assert.Equal(("c", 1), (latest.Text("node"), figures.Number("incremental")));
        Assert.InRange(figures.Number("bytesAdded"), 1, 1 << 20);
        Assert.Contains(
            "vol/disk",
            await lab["a"].ShellAsync($"holdfast snapshots {vault} --json"),
            StringComparison.Ordinal
        );
        Assert.DoesNotContain(
            ".holdfast-volume",
            await lab["a"].ShellAsync($"holdfast ls latest {vault}"),
            StringComparison.Ordinal
        );
        await lab["a"].ShellAsync($"holdfast restore latest --target {Data}/restored {vault}");
        Assert.Equal(
            await lab["a"].ShellAsync($"sha256sum <{Data}/large"),
            await lab["b"].ShellAsync($"sha256sum <{Data}/restored{Data}/large")
        );
    }

    [ClusterFact]
    [Slow]
    public async Task Mounts_reconnect_with_renewed_certificates()
    {
        await _volume.CreateAsync();
        await Cluster.ApplyAsync(lab["a"], Writer("mode: everywhere"));
        await WriteOnAsync("a", "b", "c");

        // Twice, because a node's former certificate stays pinned.
        foreach (var node in (string[])["b", "c", "b", "c"])
            await Cluster.CommandAsync(lab[node], "node", "renew-certificate", node);
        await WriteOnAsync("a", "b", "c");
        await _volume.MoveAsync("c");
        await WriteOnAsync("a", "b", "c");

        Assert.Equal(["a", "b", "c"], Runs());
        await AssertJournalAsync(lab["b"]);
    }

    private static string Writer(string placement) =>
        $$"""
            roles:
              app:
                {{placement}}
                shared-volumes: [{{LabVolume.Name}}]
                resources:
                  writer: { type: process, user: root, command: [perl, /opt/services/journal.pl, {{Journal}}, /opt/beats/acknowledged] }
            """;

    /// <summary>The node of each writer process that there has been.</summary>
    private IEnumerable<string> Runs() =>
        lab.Lines("acknowledged")
            .Select(line => line[..line.LastIndexOf(' ')])
            .Distinct()
            .Select(run => run[..1])
            .Order();

    private Task WriteOnAsync(params string[] nodes)
    {
        var before = lab.Lines("acknowledged").Count;
        return lab.UntilAsync(
            () => nodes.All(node => lab.Lines("acknowledged").Skip(before).Count(line => line[..1] == node) >= 5),
            $"the writers on {string.Join(", ", nodes)} go on"
        );
    }

    /// <summary>Checks that every acknowledged line is there, and no line twice.</summary>
    private async Task<string[]> AssertJournalAsync(LabHost reader)
    {
        var acknowledged = lab.Lines("acknowledged");
        var lines = (await reader.ShellAsync($"cat {Journal}")).Split('\n')[..^1]; // The last may be half written.
        Assert.Empty(acknowledged.Except(lines));
        Assert.Equal(lines.Distinct(), lines);
        return lines;
    }

    private async Task HoldLockAsync(LabHost host, string file)
    {
        host.Start([
            "sh",
            "-c",
            $"echo $$ >/tmp/{file}; exec 9>{Data}/{file}; flock 9; echo >/opt/beats/{file}; exec sleep infinity",
        ]);
        await lab.UntilAsync(() => File.Exists(lab.PathOfShared(file)), $"{host.Name} holds its lock");
        Assert.False(await CanLockAsync(file));
    }

    private async Task<bool> CanLockAsync(string file) =>
        await lab["b"].ShellAsync($"flock -n -E 7 {Data}/{file} echo free || [ $? = 7 ]") == "free\n";

    /// <summary>What <c>holdfast volumes</c> says on a node. The mount must not count as a volume of the machine.</summary>
    private async Task<string> StatusOnAsync(string node)
    {
        var told = await Cluster.QueryAsync(lab[node], "volumes");
        Assert.DoesNotContain($"\"{Data}\"", told.GetProperty("local").ToString(), StringComparison.Ordinal);
        return Assert.Single(told.GetProperty("shared").EnumerateArray()).GetProperty("facts").Text("status");
    }
}
