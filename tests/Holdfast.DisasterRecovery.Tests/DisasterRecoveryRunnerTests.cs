using Holdfast.Agent.Trust;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Jobs;
using Holdfast.DisasterRecovery.Keys;
using Holdfast.DisasterRecovery.Manifests;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Crypto;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;
using Holdfast.Workers.DisasterRecovery;
using Holdfast.Workers.Jobs;

namespace Holdfast.DisasterRecovery.Tests;

[Tier(Tier.Quick), Area(Area.Disaster)]
public sealed class DisasterRecoveryRunnerTests : IAsyncLifetime
{
    private static readonly Dictionary<string, string> Options = new() { ["volume"] = "db" };

    private readonly TwoSteps _scenario = new();
    private ScratchVault _scratch = null!;
    private VaultRepository _vault = null!;

    private JournalStore Journals => new(_scratch["journal"]);

    private DisasterRecoveryRunner Runner =>
        new(
            new()
            {
                Vault = _vault,
                VaultLocation = _scratch.Vault,
                VaultName = "office",
                Time = TimeProvider.System,
                Say = _ => { },
                Warn = Assert.Fail,
            },
            Journals
        );

    public async Task InitializeAsync()
    {
        _scratch = await ScratchVault.MakeAsync();
        using var password = new VaultPassword("secret");
        _vault = await VaultRepository.OpenAsync(new DirectoryBackend(_scratch.Vault), password, default);
        await _vault.LoadIndexAsync(default);
    }

    public async Task DisposeAsync()
    {
        await _vault.DisposeAsync();
        _scratch.Dispose();
    }

    [Fact]
    public async Task A_step_is_repeated_during_a_short_outage_of_the_cluster()
    {
        _scenario.Outages = 1;

        await RunAsync(Options);

        Assert.Equal(["one:a", "one:a", "two:a"], _scenario.Ran);
    }

    [Fact]
    public async Task A_failed_recovery_stays_pinned_and_resumes_its_confirmed_plan_at_the_failed_step()
    {
        await FailAtSecondStepAsync();
        Assert.Equal([TwoSteps.First], Assert.Single(await SnapshotPins.ListAsync(_vault, default)).Snapshots);
        Assert.Equal("The disk is gone.", Journals.ReadCurrent()!.Error);

        _scenario.Snapshot = new('b', 64);
        await RunAsync(Options);

        Assert.Equal(["one:a", "two:a", "two:a"], _scenario.Ran);
        Assert.Empty(await SnapshotPins.ListAsync(_vault, default));
        Assert.Null(Journals.ReadCurrent());
        Assert.True(Journals.ReadPast("id")!.IsComplete);
    }

    [Fact]
    public async Task A_recovery_resumes_only_with_the_keys_of_its_plan_from_any_file()
    {
        var key = RecoveryKey.Generate();
        await FailAtSecondStepAsync();
        var (journal, ring) = (Journals.ReadCurrent()!, new RecoveryKeyRing(key));
        ring.Require(key.Fingerprint, "The manifest");
        Journals.Save(journal with { Plan = RecoveryKeyOption.AddTo(journal.Plan, ring) });
        await File.WriteAllTextAsync(_scratch["key"], key.ExportPrivateKey());

        await RefusedAsync("recovery-key.missing", RunAsync(Options));
        Assert.Equal(["one:a", "two:a"], _scenario.Ran);
        await RefusedAsync("recover.option", RunAsync(new(Options) { [RecoveryKeyOption.Name] = "/dev/stdin" }));
        Assert.True((await RunAsync(new(Options) { [RecoveryKeyOption.Name] = _scratch["key"] })).IsComplete);
    }

    [Fact]
    public async Task The_command_that_resumes_a_recovery_keeps_the_name_of_its_vault()
    {
        await FailAtSecondStepAsync();

        Assert.EndsWith("--vault office", PlanText.CommandOf(Journals.ReadCurrent()!));
    }

    [Fact]
    [Tier(Tier.Integration)]
    public async Task A_plan_shows_the_listed_ID_of_a_snapshot_whose_tags_have_changed()
    {
        await StoreManifestAsync("office", "c1");
        _scratch.Restic("tag", "--add", "changed");
        var listed = Assert.Single(await SnapshotFiles.ListAsync(_vault, null, default));
        _scenario.Snapshot = listed.LastingId;

        var plan = await Runner.PlanAsync(_scenario, Options, default);

        Assert.NotEqual(listed.Id, listed.LastingId);
        Assert.StartsWith($"db: {listed.ShortId} ", PlanText.Describe(plan.Snapshots[0], DateTimeOffset.UnixEpoch));
    }

    [Fact]
    public async Task A_failed_drill_leaves_no_pin_and_keeps_no_recovery_from_starting()
    {
        _scenario.Fails = true;
        await RefusedAsync("disk.not-found", RunAsync(new(Options) { ["drill"] = "true" }));

        Assert.Empty(await SnapshotPins.ListAsync(_vault, default));
        Assert.Null(Journals.Drills.ReadCurrent());
        _scenario.Fails = false;
        using var runningDrill = Journals.Drills.Lock();
        Assert.True((await RunAsync(Options)).IsComplete);
    }

    [Fact]
    public async Task Another_recovery_is_refused_until_the_unfinished_one_is_cancelled()
    {
        await FailAtSecondStepAsync();
        Dictionary<string, string> other = new() { ["volume"] = "web" };
        await RefusedAsync("recover.unfinished", RunAsync(other));

        await Runner.CancelAsync(_scenario, Journals.ReadCurrent()!, default);

        Assert.Empty(await SnapshotPins.ListAsync(_vault, default));
        Assert.False(Journals.ReadPast("id")!.IsComplete);
        Assert.True((await RunAsync(other)).IsComplete);
    }

    [Fact]
    public async Task Nothing_runs_without_confirmation_with_a_blocker_or_beside_another_recovery()
    {
        await RefusedAsync(
            "declined",
            Runner.RunAsync(
                _scenario,
                Options,
                _ => throw new HoldfastException(ErrorKind.Invalid, "declined", "No."),
                null,
                default
            )
        );
        await RefusedAsync("recover.option", RunAsync(new(Options) { ["typo"] = "x" }));
        using (Journals.Lock())
            await RefusedAsync("recover.running", RunAsync(Options));
        _scenario.Blockers = ["No snapshot."];
        await RefusedAsync("recover.blocked", RunAsync(Options));

        Assert.Empty(_scenario.Ran);
        Assert.Null(Journals.ReadCurrent());
    }

    [Fact]
    public async Task A_journal_of_a_newer_version_is_refused()
    {
        _scratch.Write("journal/current.json", """{"version":2}""");

        Assert.Contains("needs a newer Holdfast", (await RefusedAsync("recover.journal", RunAsync(Options))).Message);
    }

    [Fact]
    public async Task A_job_runs_only_the_confirmed_plan_and_begins_only_in_time()
    {
        var plan = await Runner.PlanAsync(_scenario, Options, default);
        var now = DateTimeOffset.UnixEpoch;
        var job = JobOf(plan, now);

        DisasterRecoveryWorker.RequireConfirmed(job, "id", plan, now);
        DisasterRecoveryWorker.RequireConfirmed(
            job,
            "id",
            plan with
            {
                Steps = [new("one", "One", Done: true)],
            },
            now.AddDays(1)
        );
        Assert.Equal(
            "recover.expired",
            Assert
                .Throws<HoldfastException>(() =>
                    DisasterRecoveryWorker.RequireConfirmed(job, "id", plan, now.AddSeconds(1))
                )
                .Code
        );
        Assert.Equal(
            "recover.plan-changed",
            Assert
                .Throws<HoldfastException>(() =>
                    DisasterRecoveryWorker.RequireConfirmed(job, "id", plan with { Snapshots = [] }, now)
                )
                .Code
        );
    }

    [Fact]
    public async Task A_job_that_resumed_a_recovery_cannot_start_it_again_after_it_has_ended()
    {
        var now = DateTimeOffset.UnixEpoch;
        var first = JobOf(await Runner.PlanAsync(_scenario, Options, default), now);
        await FailAtSecondStepAsync();
        var unfinished = await Runner.PlanAsync(_scenario, Options, default);
        var second = JobOf(unfinished, now);
        DisasterRecoveryWorker.RequireConfirmed(first, "id", unfinished, now);
        DisasterRecoveryWorker.RequireConfirmed(second, "second", unfinished, now);
        await RunAsync(Options);

        await RefusedAsync(
            "recover.plan-changed",
            Runner.RunAsync(
                _scenario,
                Options,
                plan => DisasterRecoveryWorker.RequireConfirmed(second, "second", plan, now),
                "second",
                default
            )
        );

        Assert.Equal(["one:a", "two:a", "two:a"], _scenario.Ran);
    }

    [Fact]
    public async Task Two_jobs_of_one_plan_recover_once_and_a_new_plan_recovers_again()
    {
        var now = DateTimeOffset.UnixEpoch;
        var job = JobOf(await Runner.PlanAsync(_scenario, Options, default), now);

        await RunJobAsync(job, "first");
        await RefusedAsync("recover.plan-changed", RunJobAsync(job, "second"));
        Assert.Equal(["one:a", "two:a"], _scenario.Ran);

        var again = JobOf(await Runner.PlanAsync(_scenario, Options, default), now);
        await RunJobAsync(again, "third");
        await RefusedAsync("recover.plan-changed", RunJobAsync(again, "fourth"));
        Assert.Equal(4, _scenario.Ran.Count);

        Task RunJobAsync(RecoverJob confirmed, string name) =>
            Runner.RunAsync(
                _scenario,
                Options,
                plan => DisasterRecoveryWorker.RequireConfirmed(confirmed, name, plan, now),
                name,
                default
            );
    }

    [Fact]
    public async Task A_job_that_has_only_read_its_snapshot_still_expires()
    {
        var plan = await Runner.PlanAsync(_scenario, Options, default);
        var read = plan with { Steps = [new(SnapshotReadStep.Id, "Read", Done: true), .. plan.Steps] };

        var error = Assert.Throws<HoldfastException>(() =>
            DisasterRecoveryWorker.RequireConfirmed(
                JobOf(plan, DateTimeOffset.UnixEpoch),
                "id",
                read,
                DateTimeOffset.MaxValue
            )
        );

        Assert.Equal("recover.expired", error.Code);
    }

    [Fact]
    public async Task Giving_up_reports_a_pin_in_another_vault()
    {
        await FailAtSecondStepAsync();
        await SnapshotPins.RemoveAsync(_vault, "id", default);
        var journal = Journals.RequireCurrent() with { Vault = "/other", VaultName = null };

        Assert.Contains(
            "holdfast vault unpin id --vault /other",
            await Runner.CancelAsync(_scenario, journal, default)
        );
    }

    [Fact]
    public async Task Giving_up_reports_the_pin_of_a_recovery_on_another_machine()
    {
        await SnapshotPins.EnsureAsync(
            _vault,
            new("lost", "'holdfast recover volume' on b", default, [TwoSteps.First]),
            default
        );
        await FailAtSecondStepAsync();

        Assert.Contains(
            "holdfast vault unpin lost",
            await Runner.CancelAsync(_scenario, Journals.RequireCurrent(), default)
        );
    }

    [Fact]
    public async Task A_snapshot_that_cannot_be_read_ends_the_recovery_before_its_first_change()
    {
        await StoreManifestAsync("office", "c1");
        await _vault.FlushAsync(default);
        _scenario.Snapshot = Assert.Single(await SnapshotFiles.ListAsync(_vault, null, default)).Id;
        _scenario.ReadsFirst = true;
        foreach (var pack in Directory.GetFiles(Path.Join(_scratch.Vault, "data"), "*", SearchOption.AllDirectories))
            File.Delete(pack);

        await RefusedAsync("recover.snapshot-damaged", RunAsync(Options));

        Assert.Empty(_scenario.Ran);
        Assert.Null(Journals.ReadCurrent());
        Assert.Empty(await SnapshotPins.ListAsync(_vault, default));
    }

    [Fact]
    public async Task A_job_gives_a_recovery_up_only_in_time()
    {
        await FailAtSecondStepAsync();
        var (plan, now) = (Journals.RequireCurrent().PlanToResume(), DateTimeOffset.UnixEpoch);
        var job = JobOf(plan, now) with { Cancel = true };

        DisasterRecoveryWorker.RequireConfirmed(job, "cancel", plan, now);
        var error = Assert.Throws<HoldfastException>(() =>
            DisasterRecoveryWorker.RequireConfirmed(job, "cancel", plan, now.AddSeconds(1))
        );

        Assert.Equal("recover.expired", error.Code);
    }

    [Fact]
    public async Task An_unfinished_recovery_is_listed_with_its_state_and_the_options_that_resume_it()
    {
        Assert.Empty(PlanningQueries.ListUnfinished(Journals));
        List<UnfinishedRecovery> duringSteps = [];
        _scenario.OnStep = () => duringSteps.AddRange(PlanningQueries.ListUnfinished(Journals));

        await FailAtSecondStepAsync();

        Assert.Equal([true, true], duringSteps.Select(one => one.Running));

        // A process that another test is starting holds the lock's descriptor until it calls exec.
        await Wait.UntilAsync(() => !Journals.IsRunning());
        var failed = Assert.Single(PlanningQueries.ListUnfinished(Journals));
        Assert.Equal(("id", "The disk is gone.", "office"), (failed.Id, failed.Error, failed.Vault));
        var plan = await Runner.PlanAsync(_scenario, failed.Options, default);
        Assert.Equal(failed.Plan.Fingerprint, plan.Fingerprint);
    }

    [Fact]
    [Tier(Tier.Integration)]
    public async Task The_runbook_needs_only_the_vault_and_holds_no_secret()
    {
        Assert.Contains("[manifest.not-found]", (await _scratch.RunAsync("recover", "runbook")).Error);
        await StoreManifestAsync("office", "c1");

        var runbook = await _scratch.RunAsync("recover", "runbook");

        Assert.Contains("| a | member | yes | 10.0.0.1 | 7401 |", runbook.Out);
        Assert.Contains($"holdfast recover volume db/disk --vault {_scratch.Vault} --cluster c1", runbook.Out);
        Assert.Contains("no complete snapshot of this volume", runbook.Out);
        Assert.All(DisasterScenarios.All, scenario => Assert.Contains($"## {scenario.Info.Situation}", runbook.Out));
        Assert.DoesNotContain("PRIVATE", runbook.Out);

        await StoreManifestAsync("branch", "c2");
        Assert.Contains("[manifest.ambiguous]", (await _scratch.RunAsync("recover", "runbook")).Error);
        Assert.Contains("cluster branch", (await _scratch.RunAsync("recover", "runbook", "--cluster", "branch")).Out);
    }

    [Fact]
    [Tier(Tier.Integration)]
    public async Task A_manifest_whose_names_could_leave_a_directory_is_refused()
    {
        await StoreManifestAsync("office", "c1", node: "../../a");

        Assert.Contains("[manifest.unreadable]", (await _scratch.RunAsync("recover", "runbook")).Error);
    }

    private static async Task<HoldfastException> RefusedAsync(string code, Task task)
    {
        var error = await Assert.ThrowsAnyAsync<HoldfastException>(() => task);
        Assert.Equal(code, error.Code);
        return error;
    }

    private static RecoverJob JobOf(RecoveryPlan plan, DateTimeOffset startBy) =>
        new(new("/vault", "/key"), "test", Options, null, plan.Fingerprint, startBy);

    private Task<DisasterRecoveryJournal> RunAsync(Dictionary<string, string> options) =>
        Runner.RunAsync(_scenario, options, _ => { }, "id", default);

    private async Task FailAtSecondStepAsync()
    {
        _scenario.Fails = true;
        await RefusedAsync("disk.not-found", RunAsync(Options));
        _scenario.Fails = false;
    }

    private async Task StoreManifestAsync(string name, string id, string node = "a")
    {
        var layout = new ClusterLayout(
            name,
            id,
            [new(node, Cluster.Nodes.NodeKind.Member, true, "10.0.0.1", 7401)],
            [new("db", "disk", "/dev/sdb", "/srv/db")]
        );
        var manifest = new ClusterManifest(DateTimeOffset.UnixEpoch, layout, new([1], null), [], "PRIVATE KEY");
        await SnapshotFiles.SaveAsync(
            _vault,
            await ManifestStore.WriteAsync(_vault, manifest, name, TimeProvider.System, default),
            default
        );
    }

    private sealed class TwoSteps : IDisasterScenario
    {
        public static readonly string First = new('a', 64);

        public string Snapshot { get; set; } = First;

        public IReadOnlyList<string> Blockers { get; set; } = [];

        public int Outages { get; set; }

        public bool Fails { get; set; }

        public bool ReadsFirst { get; set; }

        public Action? OnStep { get; set; }

        public List<string> Ran { get; } = [];

        public ScenarioInfo Info { get; } =
            new(
                "test",
                "",
                "",
                [
                    new("volume", "Volume", "", "VOLUME") { Required = true },
                    new("drill", "Drill", "", null),
                    RecoveryKeyOption.Definition,
                ]
            );

        public IReadOnlyList<string> Examples => [];

        public Task<RecoveryPlan> PlanAsync(
            DisasterRecoveryContext context,
            IReadOnlyDictionary<string, string> options,
            CancellationToken cancellationToken
        ) =>
            Task.FromResult(
                new RecoveryPlan
                {
                    Scenario = Info.Name,
                    Title = "Test",
                    Cluster = "office",
                    ClusterId = "c1",
                    Snapshots = [new(Snapshot, "db", "files", "host", DateTimeOffset.UnixEpoch, 1)],
                    Blockers = Blockers,
                }
            );

        public IReadOnlyList<ScenarioStep> StepsOf(RecoveryPlan plan) =>
            [
                .. ReadsFirst ? (ScenarioStep[])[SnapshotReadStep.For([(Snapshot, "/")])] : [],
                Step("one", plan),
                Step("two", plan),
            ];

        public Task<string> CancelAsync(
            DisasterRecoveryContext context,
            RecoveryPlan plan,
            CancellationToken cancellationToken
        ) => Task.FromResult("");

        public IEnumerable<string> RunbookSection(
            StoredManifest manifest,
            IReadOnlyList<Snapshot> snapshots,
            RunbookVault vault
        ) => [];

        private ScenarioStep Step(string id, RecoveryPlan plan) => new(id, id, (_, _) =>
            {
                Ran.Add($"{id}:{plan.Snapshots[0].Id[0]}");
                OnStep?.Invoke();
                if (Outages-- > 0)
                    throw new HoldfastException(ErrorKind.Unavailable, "recover.cluster-unavailable", "No quorum.");
                return Fails && id == "two"
                    ? throw new HoldfastException(ErrorKind.NotFound, "disk.not-found", "The disk is gone.")
                    : Task.CompletedTask;
            });
    }
}
