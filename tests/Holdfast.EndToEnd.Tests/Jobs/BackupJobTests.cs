using System.Globalization;
using System.Text.Json;
using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.Lab.Clusters;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Jobs;

/// <summary>A backup of what is on a shared disk, by a job that follows the disk's role.</summary>
[Tier(Tier.Lab), Area(Area.Jobs)]
public sealed class BackupJobTests(ThreeNodesWithLargeDisk lab) : IClassFixture<ThreeNodesWithLargeDisk>, IAsyncLifetime
{
    private const long MiB = 1024 * 1024;
    private const long FileBytes = 200 * MiB;
    private const string Vault = "--vault /opt/beats/vault --password-file /opt/beats/key";

    // The shell that carries the script names the worker too, but has read next to nothing.
    private const string FreezeAndCount = """
        most=0
        for process in /proc/[0-9]*; do
          tr '\0' ' ' <$process/cmdline 2>/dev/null | grep -q 'worker backup' || continue
          [ ${process#/proc/} = $$ ] && continue
          read=$(sed -n 's/^rchar: //p' $process/io 2>/dev/null || true)
          if [ "${read:-0}" -gt $most ]; then most=$read; worker=${process#/proc/}; fi
        done
        kill -STOP $worker
        sed -n 's/^rchar: //p' /proc/$worker/io
        """;

    private const string Films = """
        roles:
          films:
            preferred-owners: [a]
            resources:
              disk: { type: disk, device: /dev/shared/films, target: /srv/films, fence: lease }
        """;

    private LabCluster Cluster => lab.Cluster;

    public Task InitializeAsync() => lab.ReadyAsync();

    public Task DisposeAsync() => Task.CompletedTask;

    [ClusterFact]
    [Smoke]
    public async Task A_backup_whose_node_loses_power_in_a_large_file_goes_on_where_its_disk_goes_and_reads_little_again()
    {
        await Cluster.ApplyAsync(lab["a"], Films);
        var (owner, asked) = (await lab.OnlineAsync("films", lab["a"]), lab["b"]);
        await owner.ShellAsync($"head -c {FileBytes} /dev/urandom >/srv/films/film; sync -f /srv/films; echo secret >/opt/beats/key; holdfast vault init {Vault}");
        await Cluster.ApplyAsync(asked, """
            kind: Job
            name: nightly
            run: backup
            user: root
            placement: { with: films }
            vault: /opt/beats/vault
            password-file: /opt/beats/key
            paths: [/srv/films]
            exclude: [lost+found]
            bandwidth: 20MiB
            """);
        await lab.OnlineAsync("nightly", owner, asked);
        await Cluster.CommandAsync(asked, "job", "run", "nightly");
        await lab.UntilAsync(async () => SavedBytes(await asked.LookAsync("jobs/nightly")) >= 40 * MiB, "the job has saved 40 MiB of the file");

        var readFirst = long.Parse(await owner.ShellAsync(FreezeAndCount), CultureInfo.InvariantCulture);
        await owner.PowerOffAsync();

        await lab.UntilAsync(async () => (await Cluster.RoleAsync(asked, "films")).Text("owner") != owner.Name, "the disk goes to another node");
        var taker = await lab.OnlineAsync("films", asked: asked);
        await lab.UntilAsync(async () => (await RunsAsync(asked)) is [var row] && row.Text("state") == "completed", "the run is completed");
        var run = Assert.Single(await RunsAsync(asked));
        Assert.Equal((2L, 1L, 0L, taker.Name), (run.Number("attempts"), run.Number("resumed"), run.Number("retried"), run.Text("node")));
        Assert.NotEqual(owner, taker);
        // By the kernel's count of the first attempt and the worker's of the second.
        var readAgain = readFirst + run.GetProperty("figures").Number("bytesRead") - FileBytes;
        Assert.InRange(readAgain, 0, 65 * MiB); // The kernel also counts what the first read of the vault and itself: less than 1 MiB.
        await taker.ShellAsync($"holdfast restore {Vault} --target /opt/beats/restored {run.Text("snapshot")}; cmp /srv/films/film /opt/beats/restored/srv/films/film; rm -r /opt/beats/restored");

        // One chain: the next run, on another node than the first began on, continues it.
        await Cluster.CommandAsync(asked, "job", "run", "nightly", "--wait");
        using var listed = JsonDocument.Parse(await taker.ShellAsync($"holdfast snapshots {Vault} --json"));
        var snapshots = listed.RootElement.EnumerateArray().ToList();
        Assert.Equal(2, snapshots.Count);
        Assert.Equal(1, (await RunsAsync(asked))[0].GetProperty("figures").Number("incremental"));
        await owner.PowerOnAsync();
        await lab.AllUpAsync();
    }

    [ClusterFact]
    public async Task A_backup_at_work_holds_up_neither_the_stop_of_its_disk_nor_a_drain_and_is_completed_where_the_disk_goes()
    {
        const string vault = "--vault /opt/beats/gentle --password-file /opt/beats/key";
        static string Job(string bandwidth, string name = "gentle", string placement = "with: films") => $$"""
            kind: Job
            name: {{name}}
            run: backup
            user: root
            placement: { {{placement}} }
            vault: /opt/beats/gentle
            password-file: /opt/beats/key
            paths: [/srv/films/new]
            bandwidth: {{bandwidth}}
            """;
        await Cluster.ApplyAsync(lab["a"], Films);
        var first = await lab.OnlineAsync("films", lab["a"]);
        await first.ShellAsync($"mkdir -p /srv/films/new; head -c {60 * MiB} /dev/urandom >/srv/films/new/film; sync -f /srv/films; echo secret >/opt/beats/key; holdfast vault init {vault}");
        await Cluster.ApplyAsync(first, Job("128KiB")); // Eight minutes: whoever waited for its end would be seen.
        await Cluster.ApplyAsync(first, Job("128KiB", "stray", $"required: [{first.Name}]")); // The disk's role is nothing to it, but it reads there.
        foreach (var job in (string[])["gentle", "stray"])
        {
            await lab.OnlineAsync(job, first);
            await Cluster.CommandAsync(first, "job", "run", job);
            await ReadsAsync(attempt: 1, job);
        }

        await Cluster.CommandAsync(first, "role", "stop", "films");
        await lab.UntilAsync(async () => (await Cluster.RoleAsync(first, "films")).Text("state") == "offline", "the disk is unmounted");
        await Cluster.CommandAsync(first, "delete", "stray", "--yes");
        await Cluster.CommandAsync(first, "role", "start", "films");
        var second = await lab.OnlineAsync("films");
        await ReadsAsync(attempt: 2);

        await Cluster.ApplyAsync(first, Job("1GiB")); // Counts from the next attempt on.
        await Cluster.CommandAsync(first, "node", "drain", second.Name);
        await lab.UntilAsync(async () => (await RunsAsync(first, "gentle")) is [var row] && row.Text("state") == "completed", "the run is completed");
        var third = await lab.OnlineAsync("films");
        var run = Assert.Single(await RunsAsync(first, "gentle"));
        Assert.NotEqual(second, third);
        Assert.Equal((3L, 2L, 0L, third.Name), (run.Number("attempts"), run.Number("resumed"), run.Number("retried"), run.Text("node")));
        await third.ShellAsync($"holdfast restore {vault} --target /opt/beats/back {run.Text("snapshot")}; cmp /srv/films/new/film /opt/beats/back/srv/films/new/film; rm -r /opt/beats/back /srv/films/new");

        Task ReadsAsync(long attempt, string job = "gentle") => lab.UntilAsync(
            async () => await first.LookAsync($"jobs/{job}") is { } detail && detail.TryGetProperty("progress", out var progress) && progress.ValueKind == JsonValueKind.Object && progress.Number("done") > 0
                && (await RunsAsync(first, job)) is [var row] && row.Number("attempts") == attempt, $"attempt {attempt} of {job} reads the disk");
    }

    [ClusterFact]
    public async Task An_empty_folder_where_the_disk_would_be_is_never_taken_for_what_is_on_it()
    {
        const string vault = "--vault /opt/beats/empty --password-file /opt/beats/key";
        static string Job(string name, string placement) => $$"""
            kind: Job
            name: {{name}}
            run: backup
            user: root
            placement: { {{placement}} }
            retries: { transient: "0" }
            vault: /opt/beats/empty
            password-file: /opt/beats/key
            paths: [/srv/films]
            """;
        await Cluster.ApplyAsync(lab["a"], Films);
        var owner = await lab.OnlineAsync("films");
        var other = lab["a"] == owner ? lab["b"] : lab["a"];
        await other.ShellAsync($"mkdir -p /srv/films; echo secret >/opt/beats/key; holdfast vault init {vault}");
        await Cluster.ApplyAsync(other, Job("stray", $"required: [{other.Name}]"));
        await Cluster.ApplyAsync(other, Job("follower", "with: films"));
        await lab.OnlineAsync("stray", other);
        await lab.OnlineAsync("follower", owner);

        await Cluster.CommandAsync(other, "role", "stop", "films");
        await lab.UntilAsync(async () => (await Cluster.RoleAsync(other, "films")).Text("state") == "offline", "the disk is unmounted");
        await Cluster.CommandAsync(other, "job", "run", "follower");
        await Cluster.CommandAsync(other, "job", "run", "stray");
        await lab.UntilAsync(async () => (await RunsAsync(other, "stray")) is [var row] && row.Text("state") == "failed", "the run where the disk is not has failed");

        Assert.Contains("[worker.disk-missing]", (await RunsAsync(other, "stray"))[0].Text("reason"), StringComparison.Ordinal);
        Assert.Empty(await RunsAsync(other, "follower"));
        Assert.Equal("[]", (await other.ShellAsync($"holdfast snapshots {vault} --json")).Trim());
        await Cluster.CommandAsync(other, "role", "start", "films");
        await lab.UntilAsync(async () => (await RunsAsync(other, "follower")) is [var row] && row.Text("state") == "completed", "the run that waited for the disk is completed");
    }

    private async Task<IReadOnlyList<JsonElement>> RunsAsync(Holdfast.Lab.Hosts.LabHost asked, string job = "nightly") => [.. (await Cluster.SeeAsync(asked, $"jobs/{job}")).GetProperty("runs").EnumerateArray()];

    private static long SavedBytes(JsonElement? detail)
    {
        if (detail?.Text("checkpoint") is not { Length: > 0 } text) return 0;
        using var checkpoint = JsonDocument.Parse(text);
        return checkpoint.RootElement.GetProperty("here").GetProperty("savedBytes").GetInt64();
    }
}
