using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Contracts.Nodes;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Crypto;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Serving;
using Holdfast.Workers.Vaults;

namespace Holdfast.Workers.Tests.Jobs;

/// <summary>The workers that look after a vault, in this process, with the test as their agent.</summary>
[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class VaultWorkerTests(WorkerFolder folder) : IClassFixture<WorkerFolder>
{
    private const string NextRun = "20261121T030000Z";

    [Fact]
    [Tier(Tier.Integration)]
    public async Task A_snapshot_of_a_late_attempt_is_removed_by_the_next_run_of_its_job_and_no_other_is()
    {
        var source = await SourceAsync("late", "1");
        var (job, other) = (JobOn("late", source), JobOn("neighbour", source));
        // The first attempt is granted its claim, and its node is lost before the write is through.
        var (first, assignment) = job.Begin("a", 1);
        var slow = new WorkerInProcess("backup", assignment);
        var lateName = (await slow.ClaimAsync()).Snapshot;
        Assert.True(job.Claim(first, lateName).Granted);
        // The second finds nothing in the vault, and makes its own.
        var (second, again) = job.Begin("b", 2);
        Assert.Equal(lateName, again.Claimed);
        var recorded = await RunAsync("backup", again, name => job.Claim(second, name));
        job.Finish(second, recorded);
        // Then the first one's write arrives after all. A neighbour has a snapshot of a run of the same time.
        slow.Answer(new WorkerAnswer(lateName, Granted: true));
        Assert.True((await slow.ResultAsync()).Completed);
        var (theirs, beside) = other.Begin("a", 1);
        var neighbours = await RunAsync("backup", beside, name => other.Claim(theirs, name));
        Assert.Equal(3, (await SnapshotsAsync(source)).Count);
        Assert.IsType<LedgerVerdict.Refused>(job.Ledger.Finish(JobOfTest.Run, first, new JobResult { Completed = true, Reason = "late", Snapshot = lateName }, RetryPolicy.Usual, DateTimeOffset.UnixEpoch));

        var (third, next) = job.Begin("b", 2, run: NextRun);
        var last = await RunAsync("backup", next, name => job.Claim(third, name, NextRun));

        Assert.Equal(lateName, Assert.Single(next.Late));
        Assert.Equal(new[] { recorded.Snapshot!, neighbours.Snapshot!, last.Snapshot! }.Order(), (await SnapshotsAsync(source)).Order());
    }

    [Fact]
    [Tier(Tier.Integration)]
    public async Task A_late_snapshot_stays_as_long_as_there_is_none_in_its_place()
    {
        var source = await SourceAsync("only", "1");
        var (_, assignment) = JobOn("only", source).Begin("a", 1);
        var snapshot = (await RunAsync("backup", assignment, name => new WorkerAnswer(name, Granted: true))).Snapshot!;

        var failed = await RunAsync("backup", assignment with { Late = [snapshot] }, name => new WorkerAnswer(name, Granted: false, Reason: "the run went on elsewhere"));

        Assert.False(failed.Completed);
        Assert.Equal([snapshot], await SnapshotsAsync(source));
    }

    [Fact]
    [Tier(Tier.Integration)]
    public async Task A_late_snapshot_that_was_tagged_meanwhile_goes_too_but_not_one_with_a_legal_hold()
    {
        var source = await SourceAsync("held", "1");
        var job = JobOn("held", source);
        var (_, assignment) = job.Begin("a", 1);
        var snapshot = (await RunAsync("backup", assignment, name => new WorkerAnswer(name, Granted: true))).Snapshot!;
        Assert.Equal(0, (await BuiltProgram.RunAsync(["tag", "--add", "hf:hold", snapshot, "--vault", folder.Vault, "--password-file", folder.PasswordFile])).Exit);
        var late = assignment with { Late = [snapshot] };

        await RunAsync("backup", late, name => new WorkerAnswer(name, Granted: true));
        var held = await SnapshotsAsync(source);
        Assert.Equal(2, held.Count);

        var tagged = Assert.Single(await SnapshotsAsync(source, "hf:hold"));
        Assert.NotEqual(snapshot, tagged);
        Assert.Equal(0, (await BuiltProgram.RunAsync(["tag", "--remove", "hf:hold", tagged, "--vault", folder.Vault, "--password-file", folder.PasswordFile])).Exit);
        await RunAsync("backup", late, name => new WorkerAnswer(name, Granted: true));
        Assert.Equal(2, (await SnapshotsAsync(source)).Count); // The first is gone, and this run's is new.
    }

    [Fact]
    [Tier(Tier.Integration)]
    public async Task A_snapshot_whose_attempt_was_lost_after_the_write_is_the_runs_also_when_somebody_tagged_it()
    {
        var source = await SourceAsync("tagged", "1");
        var (_, assignment) = JobOn("tagged", source).Begin("a", 1);
        var snapshot = (await RunAsync("backup", assignment, name => new WorkerAnswer(name, Granted: true))).Snapshot!;
        Assert.Equal(0, (await BuiltProgram.RunAsync(["tag", "--add", "golden", snapshot, "--vault", folder.Vault, "--password-file", folder.PasswordFile])).Exit);

        var again = await RunAsync("backup", assignment with { Claimed = snapshot }, _ => throw new InvalidOperationException("It claims another."));

        Assert.Equal(snapshot, again.Snapshot);
        Assert.Single(await SnapshotsAsync(source));
    }

    [Fact]
    public async Task A_volume_that_is_put_in_or_out_does_not_have_the_others_read_again()
    {
        var (old, added) = (await SourceAsync("there-before", new string('1', 3000)), await SourceAsync("put-in", new string('2', 700)));
        async Task<long> ReadBytesAsync(params (string Volume, string Setting)[] volumes)
        {
            var job = new JobOfTest("volumes", folder.Properties(("paths", PropertyValue.Of([old])), ("volumes", PropertyValue.Of(volumes.Select(each => KeyValuePair.Create(each.Volume, each.Setting))))));
            var result = await RunAsync("backup", job.Begin("a", 1).Assignment, name => new WorkerAnswer(name, Granted: true), Later);
            Assert.True(result.Completed, result.Reason);
            Assert.Equal(volumes.Any(each => each.Setting == "in") ? 2 : 1, result.Figures!["files"]);
            return result.Figures["bytesRead"];
        }

        Assert.Equal(3000, await ReadBytesAsync());
        Assert.Equal(700, await ReadBytesAsync((added, "in")));
        Assert.Equal(0, await ReadBytesAsync((added, "out")));
        Assert.Equal(0, await ReadBytesAsync((added, "in"))); // As it was when it was last in.
    }

    [Theory]
    [InlineData("true", "true", true, "snapshot ", "ok")]
    [InlineData("echo no room; exit 3", "true", false, "exited with code 3: no room [hook.failed]", null)]
    [InlineData("rm -r $SOURCE", "true", false, "[", "failed")]
    [InlineData("sleep 100", "true", false, "timed out after 1 s and was killed [hook.timeout]", "failed")]
    [InlineData("true", "exit 4", true, "; post-command failed: Command", "ok")]
    [Tier(Tier.Integration)]
    public async Task The_command_before_a_backup_decides_whether_there_is_one_and_the_one_after_it_runs_whatever_came_of_it(string before, string after, bool completed, string reason, string? told)
    {
        var source = await SourceAsync($"around-{Guid.NewGuid():N}", "1");
        var job = new JobOfTest("around", folder.Properties(
            ("paths", PropertyValue.Of([source])), ("command-timeout", PropertyValue.Of(before.StartsWith("sleep", StringComparison.Ordinal) ? "1s" : "10m")), ("pre-command", PropertyValue.Of(before.Replace("$SOURCE", source, StringComparison.Ordinal))),
            ("post-command", PropertyValue.Of($"echo $HOLDFAST_RESULT > {source}.told; {after}"))));

        var result = await RunAsync("backup", job.Begin("a", 1).Assignment, name => new WorkerAnswer(name, Granted: true));

        Assert.Equal(completed, result.Completed);
        Assert.Contains(reason, result.Reason, StringComparison.Ordinal);
        Assert.Equal(told, File.Exists(source + ".told") ? (await File.ReadAllTextAsync(source + ".told")).Trim() : null);
        Assert.Equal(completed ? 1 : 0, (await SnapshotsAsync(source)).Count);
    }

    [Fact]
    [Tier(Tier.Integration)]
    public async Task A_prune_job_keeps_what_its_rules_say_of_its_host_and_frees_the_rest()
    {
        var source = Directory.CreateDirectory(folder.In("kept")).FullName;
        for (var run = 1; run <= 3; run++)
        {
            var random = new byte[3 * 1024 * 1024];
            new Random(run).NextBytes(random);
            await File.WriteAllBytesAsync(Path.Combine(source, "file"), random);
            var (_, assignment) = JobOn("kept", source).Begin("a", 1);
            await RunAsync("backup", assignment, name => new WorkerAnswer(name, Granted: true));
        }

        var before = await SnapshotsAsync(source);
        var (_, prune) = new JobOfTest("tidy", folder.Properties(("keep", PropertyValue.Of([KeyValuePair.Create("last", "1")])), ("host", PropertyValue.Of("kept")), ("max-unused", PropertyValue.Of("0")))).Begin("a", 1);
        var result = await RunAsync("prune", prune);

        Assert.True(result.Completed, result.Reason);
        Assert.Equal(2, result.Figures!["forgotten"]);
        Assert.True(result.Figures["bytesFreed"] >= 6 * 1024 * 1024, result.Reason);
        Assert.Equal(before[^1], Assert.Single(await SnapshotsAsync(source)));
        await folder.ResticAsync("check", "--read-data");
    }

    [Fact, Slow]
    public async Task Prune_and_verification_jobs_select_by_cluster_and_file_system()
    {
        await using var vault = new OwnVault();
        await vault.InitializeAsync();
        var source = await SourceAsync("selected", "1");
        List<string?> made = [];
        foreach (var (cluster, uuid) in new[] { ("own", "a"), ("own", "a"), ("own", "b"), ("other", "a") })
        {
            var backup = Job(cluster, uuid, "paths", PropertyValue.Of([source]));
            made.Add((await RunAsync("backup", backup, name => new WorkerAnswer(name, Granted: true))).Snapshot);
        }

        var proof = await RunAsync("proof", Job("own", "a", "scratch", PropertyValue.Of(vault.Folder.In("scratch"))));
        await RunAsync("prune", Job("own", "a", "keep", PropertyValue.Of([KeyValuePair.Create("last", "1")])));

        Assert.Equal(made[1], proof.Proved);
        var left = Directory.GetFiles(Path.Combine(vault.Folder.Vault, "snapshots")).Select(Path.GetFileName);
        Assert.Equal(made[1..].Order(), left.Order());

        WorkerAssignment Job(string cluster, string uuid, string key, PropertyValue value) =>
            new JobOfTest("selected", vault.Folder.Properties((key, value))).Begin("a", 1).Assignment with
            {
                Cluster = cluster,
                Attached = [new("shop/data", source, "/dev/shop")],
                DataIds = new Dictionary<string, string> { ["shop/data"] = uuid },
            };
    }

    [Fact]
    public async Task A_prune_job_leaves_a_vault_alone_that_has_no_snapshot()
    {
        await using var vault = new OwnVault();
        await vault.InitializeAsync();
        var source = await SourceAsync("lost", "1");
        var own = vault.Folder;
        await RunAsync("backup", new JobOfTest("lost", own.Properties(("paths", PropertyValue.Of([source])))).Begin("a", 1).Assignment, name => new WorkerAnswer(name, Granted: true));
        foreach (var file in Directory.GetFiles(Path.Combine(own.Vault, "snapshots"))) File.Delete(file);
        var packs = Directory.GetFiles(Path.Combine(own.Vault, "data"), "*", SearchOption.AllDirectories);

        var result = await RunAsync("prune", new JobOfTest("tidy", own.Properties(("keep", PropertyValue.Of([KeyValuePair.Create("last", "1")])))).Begin("a", 1).Assignment);

        Assert.True(result.Completed, result.Reason);
        Assert.Equal(packs, Directory.GetFiles(Path.Combine(own.Vault, "data"), "*", SearchOption.AllDirectories));
    }

    [Fact]
    public async Task A_prune_job_with_a_mistyped_tag_fails_permanently_and_removes_nothing()
    {
        await using var vault = new OwnVault();
        await vault.InitializeAsync();
        var own = vault.Folder;
        var backup = new JobOfTest("typo", own.Properties(("paths", PropertyValue.Of([await SourceAsync("typo", "1")]))));
        await RunAsync("backup", backup.Begin("a", 1).Assignment, name => new WorkerAnswer(name, Granted: true));
        var prune = new JobOfTest("tidy", own.Properties(("keep", PropertyValue.Of([KeyValuePair.Create("tag", "montly")]))));

        var result = await RunAsync("prune", prune.Begin("a", 1).Assignment);

        Assert.Equal((false, ErrorClass.Permanent), (result.Completed, result.Error));
        Assert.Contains("[forget.removes-all]", result.Reason, StringComparison.Ordinal);
        Assert.Single(Directory.GetFiles(Path.Combine(own.Vault, "snapshots")));
    }

    [Fact]
    public async Task A_prune_job_without_a_rule_is_refused_and_nothing_is_forgotten()
    {
        var (_, prune) = new JobOfTest("bad", folder.Properties(("keep", PropertyValue.Of([KeyValuePair.Create("dayly", "7")])))).Begin("a", 1);

        var result = await RunAsync("prune", prune);

        Assert.Equal((false, ErrorClass.Permanent), (result.Completed, result.Error));
        Assert.Contains("[prune.bad-keep]", result.Reason, StringComparison.Ordinal);
    }

    [Fact]
    [Slow]
    public async Task A_check_job_gets_round_to_all_packs_goes_on_where_it_was_and_names_what_is_damaged()
    {
        await using var own = new OwnVault();
        await own.InitializeAsync();
        var source = Directory.CreateDirectory(own.Folder.In("checked")).FullName;
        for (var file = 0; file < 8; file++)
        {
            var random = new byte[6 * 1024 * 1024];
            new Random(file).NextBytes(random);
            await File.WriteAllBytesAsync(Path.Combine(source, $"file{file}"), random);
        }

        await RunAsync("backup", new JobOfTest("checked", own.Folder.Properties(("paths", PropertyValue.Of([source])))).Begin("a", 1).Assignment, name => new WorkerAnswer(name, Granted: true));
        var job = new JobOfTest("look", own.Folder.Properties(("read", PropertyValue.Of("50%")), ("history", PropertyValue.Of(own.Folder.In("history")))));
        var (_, assignment) = job.Begin("a", 1);

        var first = await RunAsync("check", assignment);
        var second = await RunAsync("check", assignment);
        var packs = first.Figures!["packs"];
        Assert.True(packs >= 3, $"{packs} packs are too few to tell anything");
        Assert.InRange(first.Figures["packsRead"], 1, packs - 1);
        Assert.True(first.Figures["packsRead"] + second.Figures!["packsRead"] >= packs);
        // A run that was cut off and began an hour ago: what was read since then is not read again.
        var begun = JsonSerializer.SerializeToElement(TimeProvider.System.GetUtcNow().AddHours(-1));
        var resumed = await RunAsync("check", assignment with { Checkpoint = begun, Properties = assignment.Properties.SetItem("read", PropertyValue.Of("100%")) });
        Assert.Equal((0L, packs), (resumed.Figures!["packsRead"], resumed.Figures["packsTrusted"]));

        var pack = new DirectoryInfo(Path.Combine(own.Folder.Vault, "data")).EnumerateFiles("*", SearchOption.AllDirectories).MaxBy(file => file.Length)!;
        var bytes = await File.ReadAllBytesAsync(pack.FullName);
        bytes[bytes.Length / 2] ^= 1;
        File.SetUnixFileMode(pack.FullName, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        await File.WriteAllBytesAsync(pack.FullName, bytes);
        var damaged = await RunAsync("check", assignment with { Properties = assignment.Properties.SetItem("read", PropertyValue.Of("100%")) });

        Assert.Equal((false, ErrorClass.Permanent), (damaged.Completed, damaged.Error));
        Assert.Contains(pack.Name[..8], damaged.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_lock_of_a_prune_whose_node_lost_power_goes_as_soon_as_the_ledger_knows_that_it_is_over()
    {
        await using var own = new OwnVault();
        await own.InitializeAsync();
        using var password = VaultPassword.FromFile(own.Folder.PasswordFile);
        await using var backend = VaultBackends.Open(VaultUrl.Parse(own.Folder.Vault));
        VaultOptions options = new() { Locking = new() { Party = new("tidy", (_, _) => Task.FromResult(false)) } };
        await using var vault = await VaultRepository.OpenAsync(backend, password, options, default);
        await using var left = await VaultLock.ExcludeAsync(vault, TimeProvider.System, default);
        var asked = new List<string>();
        var (_, assignment) = new JobOfTest("next", own.Folder.Properties(("paths", PropertyValue.Of([own.Folder.PasswordFile])))).Begin("b", 2);

        // No at first: its node's lease may not be over yet.
        var result = await new WorkerInProcess("backup", assignment with { Party = "next" }, name => new WorkerAnswer(name, Granted: true), onParty: name =>
        {
            asked.Add(name);
            return asked.Count > 1;
        }).ResultAsync();

        Assert.True(result.Completed, result.Reason);
        Assert.Equal(["tidy", "tidy"], asked);
    }

    [Theory]
    [InlineData(null, 40)]
    [InlineData("100K", 25)] // 4 KiB files.
    public async Task A_proof_job_restores_compares_with_the_source_and_leaves_nothing(string? sample, int files)
    {
        var source = Directory.CreateDirectory(folder.In($"proved-{files}")).FullName;
        for (var file = 0; file < 40; file++) await File.WriteAllBytesAsync(Path.Combine(source, $"we[i]rd *{file}"), [.. Enumerable.Repeat((byte)file, 4096)]);
        var name = $"proved-{files}";
        await RunAsync("backup", JobOn(name, source).Begin("a", 1).Assignment, snapshot => new WorkerAnswer(snapshot, Granted: true));
        var scratch = Directory.CreateDirectory(folder.In($"scratch-{files}")).FullName;
        (string, PropertyValue)[] properties = [("scratch", PropertyValue.Of(scratch)), ("host", PropertyValue.Of(name)), .. sample is null ? Array.Empty<(string, PropertyValue)>() : [("sample", PropertyValue.Of(sample))]];
        var (_, assignment) = new JobOfTest("prove", folder.Properties(properties)).Begin("a", 1);

        var result = await RunAsync("proof", assignment);

        Assert.True(result.Completed, result.Reason);
        Assert.Equal((files, files, files, 0), (result.Figures!["files"], result.Figures["verified"], result.Figures["sourceSame"], result.Figures["sourceDiffers"]));
        Assert.Empty(Directory.EnumerateFileSystemEntries(scratch));
    }

    [Fact]
    public async Task A_test_of_one_snapshot_needs_an_existing_scratch_directory()
    {
        var scratch = folder.In("mistyped");
        var keys = folder.Properties(("scratch", PropertyValue.Of(scratch)), ("snapshot", PropertyValue.Of("ab")));

        var result = await RunAsync("proof", new JobOfTest("once", keys).Begin("a", 1).Assignment);

        Assert.Contains("[proof.bad-scratch]", result.Reason, StringComparison.Ordinal);
        Assert.False(Path.Exists(scratch));
    }

    [Fact]
    public async Task A_proof_of_a_snapshot_that_lost_a_pack_fails_and_says_so()
    {
        await using var own = new OwnVault();
        await own.InitializeAsync();
        var source = Directory.CreateDirectory(own.Folder.In("lost")).FullName;
        var random = new byte[4 * 1024 * 1024];
        new Random(1).NextBytes(random);
        await File.WriteAllBytesAsync(Path.Combine(source, "file"), random);
        await RunAsync("backup", new JobOfTest("lost", own.Folder.Properties(("paths", PropertyValue.Of([source])))).Begin("a", 1).Assignment, name => new WorkerAnswer(name, Granted: true));
        new DirectoryInfo(Path.Combine(own.Folder.Vault, "data")).EnumerateFiles("*", SearchOption.AllDirectories).MaxBy(file => file.Length)!.Delete();
        var (_, assignment) = new JobOfTest("prove", own.Folder.Properties(("scratch", PropertyValue.Of(own.Folder.In("scratch"))))).Begin("a", 1);

        var result = await RunAsync("proof", assignment);

        Assert.False(result.Completed);
        Assert.Equal(ErrorClass.Permanent, result.Error);
        Assert.Contains("failed verification: 1 of 1 file did not restore;", result.Reason, StringComparison.Ordinal);
        Assert.Empty(Directory.EnumerateFileSystemEntries(own.Folder.In("scratch")));
    }

    [Fact]
    public async Task A_worker_reads_no_faster_than_its_node_is_set_to()
    {
        await using var own = new OwnVault();
        await own.InitializeAsync();
        var source = Directory.CreateDirectory(own.Folder.In("slowly")).FullName;
        var random = new byte[6 * 1024 * 1024];
        new Random(1).NextBytes(random);
        await File.WriteAllBytesAsync(Path.Combine(source, "file"), random);
        await RunAsync("backup", new JobOfTest("quick", own.Folder.Properties(("paths", PropertyValue.Of([source])))).Begin("a", 1).Assignment, name => new WorkerAnswer(name, Granted: true));
        var (_, assignment) = new JobOfTest("slow", own.Folder.Properties(("read", PropertyValue.Of("100%")))).Begin("a", 1);
        var begun = TimeProvider.System.GetTimestamp();

        var result = await RunAsync("check", assignment with { ReadBytesPerSecond = random.Length / 3 });

        Assert.True(result.Completed, result.Reason);
        Assert.InRange(TimeProvider.System.GetElapsedTime(begun), TimeSpan.FromSeconds(2), TimeSpan.FromMinutes(2)); // Three seconds' worth, of which the first passes at once.
    }

    [Fact]
    public async Task A_worker_shows_a_server_the_login_of_its_vault()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var vault = $"s3:http://{listener.LocalEndpoint}/bucket";
        var heard = Task.Run(async () =>
        {
            using var client = await listener.AcceptTcpClientAsync();
            using var reader = new StreamReader(client.GetStream());
            string? shown = null;
            while (await reader.ReadLineAsync() is { Length: > 0 } line)
            {
                if (line.StartsWith("Authorization:", StringComparison.OrdinalIgnoreCase)) shown = line;
            }

            await client.GetStream().WriteAsync("HTTP/1.1 403 Forbidden\r\nContent-Length: 0\r\nConnection: close\r\n\r\n"u8.ToArray());
            return shown;
        });
        var assignment = new JobOfTest("far", folder.Properties().SetItem("vault", PropertyValue.Of(vault))).Begin("a", 1).Assignment;

        var without = await RunAsync("check", assignment);
        var result = await RunAsync("check", assignment with { Logins = assignment.Logins.SetItem(vault, new VaultLogin("key-of-anna", "secret")) });

        Assert.Contains("[vault.credentials-missing]", without.Reason, StringComparison.Ordinal);
        Assert.False(result.Completed);
        Assert.Contains("Credential=key-of-anna/", await heard, StringComparison.Ordinal);
    }

    [Fact]
    [Tier(Tier.Integration)]
    public async Task A_job_does_not_fetch_the_index_and_the_trees_of_a_far_vault_again_but_a_check_does()
    {
        await using var server = await VaultServer.StartAsync(new() { Listen = [new(IPAddress.Loopback, 0)], DataDirectory = Directory.CreateDirectory(folder.In("served")).FullName }, CancellationToken.None);
        var vault = $"rest:http://127.0.0.1:{server.Addresses[0].Port}/far/";
        Assert.Equal(0, (await BuiltProgram.RunAsync(["vault", "init", "--vault", vault, "--password-file", folder.PasswordFile, "--no-cache"])).Exit);
        var source = await SourceAsync("far", "1");
        WorkerAssignment Job(string name) => new JobOfTest(name, folder.Properties(("paths", PropertyValue.Of([source]))).SetItem("vault", PropertyValue.Of(vault))).Begin("a", 1).Assignment with { Cache = folder.In("cache") };
        Assert.True((await RunAsync("backup", Job("far"), name => new WorkerAnswer(name, Granted: true), Later)).Completed);
        foreach (var index in Directory.GetFiles(folder.In("served/far/index")))
        {
            File.SetUnixFileMode(index, UnixFileMode.UserRead | UnixFileMode.UserWrite);
            await File.WriteAllBytesAsync(index, new byte[new FileInfo(index).Length]); // Whoever fetches it finds nothing in it.
        }

        var again = await RunAsync("backup", Job("far"), name => new WorkerAnswer(name, Granted: true), Later);
        string[] byHand = ["--vault", vault, "--password-file", folder.PasswordFile, "--cache-dir", VaultCache.FolderIn(folder.In("cache"))!];
        var read = await BuiltProgram.RunAsync(["snapshots", .. byHand]);
        var checkedByHand = await BuiltProgram.RunAsync(["vault", "check", .. byHand]);
        var repaired = await BuiltProgram.RunAsync(["vault", "repair", "index", .. byHand]);
        var looked = await RunAsync("check", Job("look") with { Properties = Job("look").Properties.Remove("paths") });

        Assert.True(again.Completed, again.Reason);
        Assert.Equal(0, again.Figures!["bytesRead"]);
        Assert.StartsWith("healed ", looked.Reason, StringComparison.Ordinal);
        Assert.Equal((0, 4), (read.Exit, checkedByHand.Exit));
        Assert.Contains("is damaged: remove it", repaired.Out, StringComparison.Ordinal);
    }

    /// <summary>A time at which the files of a test have been quiet for long.</summary>
    private static TimeProvider Later { get; } = new ClockAhead(TimeSpan.FromMinutes(2));

    private JobOfTest JobOn(string name, string source) => new(name, folder.Properties(("paths", PropertyValue.Of([source]))));

    private static async Task<WorkerMessage.Result> RunAsync(string kind, WorkerAssignment assignment, Func<string, WorkerAnswer>? claim = null, TimeProvider? time = null)
    {
        return await new WorkerInProcess(kind, assignment, claim, time: time).ResultAsync();
    }

    private async Task<string> SourceAsync(string name, string content)
    {
        var source = Directory.CreateDirectory(folder.In($"source-{name}")).FullName;
        await File.WriteAllTextAsync(Path.Combine(source, "file"), content);
        return source;
    }

    private async Task<List<string>> SnapshotsAsync(string path, string? tag = null)
    {
        using var snapshots = JsonDocument.Parse(await folder.ResticAsync(["snapshots", "--json", "--path", path, .. tag is null ? Array.Empty<string>() : ["--tag", tag]]));
        return [.. snapshots.RootElement.EnumerateArray().Select(snapshot => snapshot.GetProperty("id").GetString()!)];
    }

    private sealed class OwnVault : IAsyncDisposable
    {
        public WorkerFolder Folder { get; } = new();

        public Task InitializeAsync() => Folder.InitializeAsync();

        public async ValueTask DisposeAsync() => await Folder.DisposeAsync();
    }
}
