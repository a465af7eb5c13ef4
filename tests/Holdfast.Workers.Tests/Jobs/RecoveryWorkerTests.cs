using System.Collections.Immutable;
using System.Text.Json;
using Holdfast.Cluster.Jobs;
using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Contracts.Jobs;
using Holdfast.Protection.Tests.Databases;

namespace Holdfast.Workers.Tests.Jobs;

/// <summary>Restore, copy and repair jobs on real vaults, with the test as their agent.</summary>
[Tier(Tier.Integration), Area(Area.Backup)]
public sealed class RecoveryWorkerTests : IAsyncLifetime
{
    private readonly WorkerFolder _folder = new();
    private JsonElement? _checkpoint;

    private JobVault Vault => new(_folder.Vault, _folder.PasswordFile);
    private string Source => _folder.In("data");
    private string Restored => $"{Restore.Target}{Source}/file";
    private RestoreJob Restore => new(Vault, _folder.In("restored"), "latest", [], Overwrite: false);

    public async Task InitializeAsync()
    {
        await _folder.InitializeAsync();
        await BackUpAsync("saved");
    }

    public Task DisposeAsync() => _folder.DisposeAsync();

    [Fact]
    public async Task A_restore_overwrites_only_with_permission_and_reports_its_figures()
    {
        var first = await RunAsync(Restore);
        File.WriteAllText(Restored, "edited");
        AssertFails("restore.would-overwrite", await RunAsync(Restore));
        Assert.Equal("edited", File.ReadAllText(Restored));
        var permitted = await RunAsync(Restore with { Overwrite = true });

        Assert.Equal(
            (true, 1, 5, 1),
            (first.Completed, first.Figures!["files"], first.Figures["bytes"], first.Figures["verified"])
        );
        Assert.Equal((true, 1), (permitted.Completed, permitted.Figures!["overwritten"]));
        Assert.Equal("saved", File.ReadAllText(Restored));
        AssertFails("restore.no-match", await RunAsync(Restore with { Include = ["/typo"] }));
    }

    [Fact]
    public async Task A_restore_fails_after_restoring_the_rest_if_a_pattern_matches_nothing()
    {
        var result = await RunAsync(Restore with { Include = [Source, "/typo"] });

        AssertIncomplete("restore.partial-match", result);
        Assert.Contains("'/typo'", result.Reason, StringComparison.Ordinal);
        Assert.Equal(("saved", 1), (File.ReadAllText(Restored), result.Figures!["files"]));
    }

    [Fact]
    public async Task The_command_reports_a_restore_as_incomplete_if_a_pattern_matches_nothing()
    {
        string[] restore = ["restore", "latest", "--include", Source, "--target"];

        var text = await HoldfastAsync([.. restore, _folder.In("text"), "--include", "/typo"], exit: 3);
        var json = await HoldfastAsync([.. restore, _folder.In("json"), "--include", "/typo", "--json"], exit: 3);
        var whole = await HoldfastAsync([.. restore, _folder.In("whole"), "--json"]);

        Assert.Contains("Incomplete restore of 1 file", text, StringComparison.Ordinal);
        Assert.Matches("\"status\": ?\"incomplete\"", json);
        Assert.Matches("\"status\": ?\"completed\"", whole);
    }

    [Fact]
    public async Task An_index_repair_that_drops_a_missing_pack_is_incomplete()
    {
        new DirectoryInfo($"{_folder.Vault}/data")
            .GetFiles("*", SearchOption.AllDirectories)
            .MinBy(pack => pack.Length)!
            .Delete();

        var result = await RunAsync(new RepairJob(Vault, RepairPart.Index, []));
        var again = await RunAsync(new RepairJob(Vault, RepairPart.Index, [], ReadAllPacks: true));

        AssertIncomplete("repair.data-lost", result);
        Assert.Contains("Data was lost: 1 indexed blob", result.Reason, StringComparison.Ordinal);
        Assert.Equal(RunStatus.Completed, StatusOf(again));
    }

    [Fact]
    public async Task A_restore_resumes_from_the_same_snapshot_but_replaces_no_file_that_differs()
    {
        await RunAsync(Restore);
        await BackUpAsync("newer");
        File.WriteAllText(Restored, "written since");

        AssertFails("restore.interrupted", await RunAsync(Restore, _checkpoint));
        Assert.Equal("written since", File.ReadAllText(Restored));

        File.Delete(Restored);
        var resumed = await RunAsync(Restore, _checkpoint);

        Assert.Contains("Resumed", resumed.Reason, StringComparison.Ordinal);
        Assert.Equal("saved", File.ReadAllText(Restored));
    }

    [Fact]
    public async Task An_interrupted_restore_in_place_does_not_overwrite_again()
    {
        var inPlace = Restore with { Target = "/", Include = [Source], Overwrite = true };
        Assert.True((await RunAsync(inPlace)).Completed);
        File.WriteAllText($"{Source}/file", "written since");

        AssertFails("restore.interrupted", await RunAsync(inPlace, _checkpoint));
        Assert.Equal("written since", File.ReadAllText($"{Source}/file"));
    }

    [Fact]
    public async Task A_superseded_attempt_writes_nothing()
    {
        var worker = new WorkerInProcess("restore", Assign(Restore), onCheckpoint: _ => false);

        AssertFails("worker.late", await worker.ResultAsync());
        Assert.False(Path.Exists(Restored));
    }

    [Fact]
    public async Task A_database_is_restored_as_a_copy_or_dumped_and_never_overwritten()
    {
        using var server = PostgresServer.Create();
        server.Ask("create table orders (what text); insert into orders values ('first')");
        await HoldfastAsync("database", "backup", "orders", "--data", server.Data);
        var directory = PostgresServer.MakeFolder("holdfast-pg-restored-");
        try
        {
            var job = new RestoreJob(Vault, $"{directory}/data", null, [], false, new("orders", Immediate: true));
            var restored = await RunAsync(job);
            var dumped = await RunAsync(
                job with
                {
                    Target = $"{directory}/dump.sql",
                    Database = job.Database! with { Only = "postgres", Tables = ["orders"] },
                }
            );

            Assert.Contains("as an isolated copy", restored.Reason, StringComparison.Ordinal);
            Assert.True(restored.Figures!["bytes"] > 0);
            Assert.Contains(
                "recovery_target = 'immediate'",
                File.ReadAllText($"{job.Target}/postgresql.auto.conf"),
                StringComparison.Ordinal
            );
            Assert.True(dumped.Completed, dumped.Reason);
            Assert.Contains("first", File.ReadAllText($"{directory}/dump.sql"), StringComparison.Ordinal);
            AssertFails("database.folder-not-empty", await RunAsync(job));
            AssertFails(
                "database.folder-not-empty",
                await new WorkerInProcess("restore", Assign(job) with { Attempt = 2 }).ResultAsync()
            );
        }
        finally
        {
            Directory.Delete(directory, recursive: true);
        }
    }

    [Fact]
    public async Task A_copy_skips_what_it_copied_and_an_incomplete_seed_copies_nothing()
    {
        var target = Vault with { Location = _folder.In("second") };
        await BuiltProgram.RunAsync([
            "vault",
            "init",
            "--vault",
            target.Location,
            "--password-file",
            target.PasswordFile,
        ]);
        var copy = new CopyJob(target, Vault, []);

        var seed = await RunAsync(copy with { Seed = new(["absent"], []) });
        Assert.Equal((false, ErrorClass.Permanent), (seed.Completed, seed.Error));
        Assert.Contains("node absent has no full backup", seed.Reason, StringComparison.Ordinal);
        Assert.Empty(Directory.GetFiles($"{target.Location}/snapshots"));
        Assert.Equal(1, (await RunAsync(copy)).Figures!["copied"]);
        Assert.Equal(0, (await RunAsync(copy)).Figures!["copied"]);

        await RunAsync(Restore with { Vault = target });
        Assert.Equal("saved", File.ReadAllText(Restored));
    }

    [Fact]
    public async Task A_repair_forgets_no_snapshot_before_the_index_is_rebuilt()
    {
        foreach (var index in Directory.GetFiles($"{_folder.Vault}/index"))
            File.Delete(index);
        var snapshots = new RepairJob(Vault, RepairPart.Snapshots, [], Forget: true);

        AssertFails("repair.index-first", await RunAsync(snapshots));
        var repaired = await RunAsync(new RepairJob(Vault, RepairPart.Index, []));

        Assert.True(repaired.Figures!["findings"] > 0);
        Assert.Equal("There is nothing to repair", (await RunAsync(snapshots)).Reason);
        await _folder.ResticAsync("check");
    }

    [Fact]
    public async Task A_repair_that_loses_data_fails_and_so_does_a_restore_of_its_result()
    {
        var dataPack = new DirectoryInfo($"{_folder.Vault}/data")
            .GetFiles("*", SearchOption.AllDirectories)
            .MinBy(pack => pack.Length)!;
        dataPack.UnixFileMode |= UnixFileMode.UserWrite;
        File.WriteAllBytes(dataPack.FullName, new byte[dataPack.Length]);

        var typo = await RunAsync(new RepairJob(Vault, RepairPart.Packs, [new string('a', 64)]));
        var packs = await RunAsync(new RepairJob(Vault, RepairPart.Packs, [dataPack.Name]));
        var snapshots = await RunAsync(new RepairJob(Vault, RepairPart.Snapshots, [], Forget: true));
        var restored = await RunAsync(Restore);

        AssertFails("repair.pack-unknown", typo);
        AssertIncomplete("repair.data-lost", packs);
        AssertIncomplete("repair.data-lost", snapshots);
        Assert.Contains("Data was lost: 1 blob", packs.Reason, StringComparison.Ordinal);
        Assert.Contains("without the lost data", snapshots.Reason, StringComparison.Ordinal);
        AssertIncomplete("restore.snapshot-repaired", restored);
        Assert.True(File.Exists(Restored));
        var summary = await HoldfastAsync(["restore", "latest", "--target", _folder.In("again"), "--verify"], exit: 4);
        Assert.Contains(
            "Verified 1 file; the snapshot was repaired and lacks data.",
            summary,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task A_copy_or_repair_that_leaves_out_a_damaged_snapshot_fails()
    {
        var target = Vault with { Location = _folder.In("second") };
        string[] toTarget = ["--vault", target.Location, "--password-file", target.PasswordFile];
        await BuiltProgram.RunAsync(["vault", "init", .. toTarget]);
        AssertFails("copy.no-snapshot", await RunAsync(new CopyJob(Vault, target, [])));
        File.WriteAllText($"{Vault.Location}/snapshots/{new string('a', 64)}", "damaged");

        var job = await RunAsync(new CopyJob(target, Vault, []));
        var command = await BuiltProgram.RunAsync([
            "vault",
            "copy",
            "--from-vault",
            Vault.Location,
            "--from-password-file",
            Vault.PasswordFile,
            .. toTarget,
        ]);

        AssertIncomplete("copy.incomplete", job);
        Assert.Equal(1, job.Figures!["copied"]);
        Assert.Contains("[copy.incomplete]", command.Error, StringComparison.Ordinal);
        AssertFails("repair.damage-remains", await RunAsync(new RepairJob(Vault, RepairPart.Snapshots, [])));
    }

    [Fact]
    public async Task A_copy_job_copies_the_snapshots_after_one_that_lost_its_data_and_fails()
    {
        var target = Vault with { Location = _folder.In("second") };
        await ScratchVault.InitAsync(target.Location);
        var lost = Directory.GetFiles($"{Vault.Location}/data", "*", SearchOption.AllDirectories);
        await BackUpAsync("newer");
        Array.ForEach(lost, File.Delete);

        var job = await RunAsync(new CopyJob(target, Vault, []));

        AssertIncomplete("vault.file-missing", job);
        Assert.Equal((2, 1), (job.Figures!["snapshots"], job.Figures["copied"]));
    }

    [Fact]
    public async Task A_copy_into_its_own_source_is_refused() =>
        AssertFails(
            "copy.same-vault",
            await RunAsync(new CopyJob(Vault with { Location = Vault.Location + "/" }, Vault, []))
        );

    private static RunStatus StatusOf(WorkerMessage.Result result) =>
        RunFigures.StatusOf(
            result.Completed ? JobState.Completed : JobState.Failed,
            attempts: 1,
            result.Figures ?? ImmutableSortedDictionary<string, long>.Empty
        );

    private static void AssertIncomplete(string code, WorkerMessage.Result result) =>
        AssertFails(code, result, RunStatus.Incomplete);

    private static void AssertFails(string code, WorkerMessage.Result result, RunStatus status = RunStatus.Failed)
    {
        Assert.Equal(status, StatusOf(result));
        Assert.EndsWith($"[{code}]", result.Reason, StringComparison.Ordinal);
        Assert.Equal((false, ErrorClass.Permanent), (result.Completed, result.Error));
    }

    private static WorkerAssignment Assign(IWritableJob job, JsonElement? checkpoint = null) =>
        new JobOfTest("j", job.Write().Properties.ToImmutableSortedDictionary()).Begin("a", 1, checkpoint).Assignment;

    private Task<WorkerMessage.Result> RunAsync(IWritableJob job, JsonElement? checkpoint = null) =>
        new WorkerInProcess(job.Write().Kind.Name, Assign(job, checkpoint), onCheckpoint: saved =>
        {
            _checkpoint = saved.Data;
            return true;
        }).ResultAsync();

    private Task<string> BackUpAsync(string content)
    {
        Directory.CreateDirectory(Source);
        File.WriteAllText($"{Source}/file", content);
        return HoldfastAsync("backup", Source);
    }

    private Task<string> HoldfastAsync(params string[] arguments) => HoldfastAsync(arguments, exit: 0);

    private async Task<string> HoldfastAsync(string[] arguments, int exit)
    {
        var run = await BuiltProgram.RunAsync([
            .. arguments,
            "--vault",
            Vault.Location,
            "--password-file",
            Vault.PasswordFile,
        ]);
        Assert.True(run.Exit == exit, run.Error);
        return run.Out;
    }
}
