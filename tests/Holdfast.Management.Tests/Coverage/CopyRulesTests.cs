using Holdfast.Cluster.Jobs;
using Holdfast.Contracts.Jobs;
using Holdfast.Management.Compliance;
using static Holdfast.Contracts.Coverage.CoverageGap;
using static Holdfast.Management.Tests.Coverage.CoverageWorld;

namespace Holdfast.Management.Tests.Coverage;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class CopyRulesTests
{
    private const string Disk = "disk:shop/data";
    private const string Near = "/data/vault";
    private readonly CoverageWorld _world = new();

    public CopyRulesTests() => _world.Vaults.Add(new(Near, "near") { ListedOn = ["a"] });

    [Fact]
    public void One_copy_must_be_both_recent_and_off_the_node()
    {
        _world.Policy("gold", TimeSpan.FromHours(2));
        Backup("hourly", Near, "policy=gold");
        _world.Job("copy", "a", Far, "run=copy", $"from-vault={Near}", "from-password-file=/key");
        _world.Snapshot(vault: Near);
        _world.Snapshot(hoursAgo: 3);

        var gap = Assert.Single(_world[Disk].Gaps);
        Assert.Equal((NoOffNodeCopy, "copy", false), (gap.Kind, gap.Job, _world[Disk].OffNode));
        Assert.EndsWith("in vault far, is 3 h old; the RPO is 2 h.", gap.Reason);

        _world.Snapshot();
        Assert.True(_world[Disk].Protected);
    }

    // It is Sunday, 12:00.
    [Theory]
    [InlineData(3, 4, "schedule=every 1h")]
    [InlineData(34, 58, "schedule=0 2 * * *")]
    [InlineData(82, 106, "schedule=0 2 * * 1-5")]
    [InlineData(7, 9, "schedule=every 1h", "window=22:00-06:00")]
    [InlineData(24, 25, "schedule=continuous")]
    [InlineData(192, 193, "schedule=on-demand")]
    [InlineData(192, 193, "schedule=every 1h", "days=2020-01-01")]
    public void The_schedule_implies_an_rpo_even_while_it_is_suspended(int recent, int stale, params string[] keys)
    {
        Backup("nightly", Far, keys);
        _world.Runs = job => job with { Info = Info(job.Name, JobStatus.Disabled) };
        Assert.NotNull(_world.Jobs[0].Spec);

        _world.Snapshot(hoursAgo: stale);
        Assert.Equal([RpoMissed], _world.GapsOf(Disk));

        _world.Snapshot(hoursAgo: recent);
        Assert.Empty(_world.GapsOf(Disk));
    }

    [Theory]
    [InlineData("run=backup", "paths=/srv/shop")]
    [InlineData("run=copy", $"from-vault={Near}", "from-password-file=/key")]
    public void An_hourly_local_backup_does_not_make_a_daily_remote_one_late(params string[] keys)
    {
        Backup("hourly", Near, "schedule=every 1h");
        _world.Job("daily", "shop", Far, ["schedule=every 24h", .. keys]);
        _world.Snapshot(vault: Near);
        _world.Snapshot(hoursAgo: 60);
        Assert.Equal([NoOffNodeCopy], _world.GapsOf(Disk));

        _world.Snapshot(hoursAgo: 30);
        Assert.Empty(_world.GapsOf(Disk));
    }

    [Fact]
    public void A_missed_rpo_names_the_suspended_policy()
    {
        _world.Policy("gold", TimeSpan.FromHours(2));
        Backup("hourly", Far, "policy=gold");
        _world.Snapshot(hoursAgo: 3);
        Assert.DoesNotContain("suspended", Assert.Single(_world[Disk].Gaps).Reason);

        _world.Policies[0] = _world.Policies[0] with { Suspended = true };

        Assert.Contains("Policy gold is suspended.", Assert.Single(_world[Disk].Gaps).Reason);
    }

    [Fact]
    public void A_wal_run_that_was_behind_counts_from_the_time_of_its_data()
    {
        var data = Now.AddHours(-5);
        Dictionary<string, long> figures = [];
        Assert.Equal(Now, DatabaseJob.DataTimeOf(Now, figures));

        figures[DatabaseJob.SecuredUntilFigure] = data.ToUnixTimeMilliseconds();
        Assert.Equal(data, DatabaseJob.DataTimeOf(Now, figures));
    }

    [Fact]
    public void Damage_that_anyone_recorded_in_a_vault_is_a_gap_even_beside_a_sound_copy()
    {
        _world.Snapshot();
        _world.Snapshot(vault: Near);
        _world.Vaults[1] = _world.Vaults[1] with { Damage = new(Now, 1, "a pack is missing") };

        var gap = Assert.Single(_world[Disk].Gaps);

        Assert.Equal((CheckFailed, "holdfast vault check --vault near"), (gap.Kind, gap.Command));
        Assert.Equal("far", Assert.Single(_world[Disk].Copies).Vault);
    }

    [Fact]
    public void A_failed_test_restore_is_a_gap_until_a_snapshot_at_least_as_new_passes_in_that_vault()
    {
        _world.Snapshot(hoursAgo: 5, proof: new("failed", Now.AddHours(-4)));
        _world.Snapshot(hoursAgo: 3);
        _world.Snapshot(hoursAgo: 9, proof: new("completed", Now));
        _world.Snapshot(vault: Near, proof: new("completed", Now));
        Assert.Equal([VerificationFailed], _world.GapsOf(Disk));

        _world.Snapshot(proof: new("completed", Now));
        Assert.Empty(_world.GapsOf(Disk));
    }

    [Fact]
    public void A_failed_test_of_an_older_point_outweighs_earlier_passes_and_its_job_is_not_the_remedy()
    {
        _world.Job("once", "a", Far, "run=proof", "snapshot=ab12", "scratch=/tmp");
        _world.Snapshot(hoursAgo: 5, proof: new("failed", Now.AddHours(-1)));
        _world.Snapshot(hoursAgo: 3, proof: new("completed", Now.AddHours(-2)));
        Assert.True(_world[Disk].Gaps is [{ Kind: VerificationFailed, Job: null }]);

        _world.Snapshot(hoursAgo: 2, proof: new("completed", Now));
        Assert.Empty(_world.GapsOf(Disk));
    }

    [Fact]
    public void A_manual_test_restore_that_failed_is_a_gap()
    {
        var failed = new Dictionary<string, DateTimeOffset> { [_world.Snapshot()] = Now };
        _world.Vaults[0] = _world.Vaults[0] with { FailedTests = failed };

        Assert.Equal([VerificationFailed], _world.GapsOf(Disk));
    }

    [Theory]
    [InlineData(3, false, true)]
    [InlineData(1, true, true)] // The tested snapshot was pruned.
    [InlineData(1, false, false)] // There was nothing to test yet.
    public void A_failed_verification_job_needs_no_result_in_the_catalog(int hoursAgo, bool hasVerdict, bool isGap)
    {
        Dictionary<string, long> figures = hasVerdict ? new() { ["failures"] = 1 } : [];
        var run = Info("test").Last! with { State = JobState.Failed, Started = Now.AddHours(-2), Figures = figures };
        _world.Job("test", "a", Far, "run=proof", "host=nightly", "scratch=/tmp");
        _world.Runs = job => job with { LastTest = run };
        _world.Snapshot(hoursAgo: hoursAgo);

        Assert.Equal(isGap, _world[Disk].Gaps is [{ Kind: VerificationFailed, Job: "test" }]);
    }

    [Theory]
    [InlineData(JobStatus.Scheduled, true)]
    [InlineData(JobStatus.Disabled, false)] // It cannot pass, so the console offers a single test instead.
    public void A_single_test_does_not_close_the_gap_of_a_verification_job(JobStatus status, bool isGap)
    {
        var failed = Info("test").Last! with
        {
            State = JobState.Failed,
            Started = Now.AddHours(-2),
            Ended = Now.AddHours(-2),
        };
        _world.Job("test", "a", Far, "run=proof", "host=nightly", "scratch=/tmp");
        _world.Runs = job => job with { LastTest = failed, Info = Info("test") with { Status = status } };
        _world.Snapshot(hoursAgo: 3);
        _world.Snapshot(hoursAgo: 1, proof: new("completed", Now));

        Assert.Equal(isGap, _world.GapsOf(Disk).Contains(VerificationFailed));
    }

    [Theory]
    [InlineData(30, true)]
    [InlineData(31, false)]
    public void A_slow_vault_keeps_its_last_state_for_a_while(int minutes, bool counts)
    {
        _world.Snapshot();
        Assert.False(_world[Disk].Unconfirmed);

        _world.Vaults[0] = _world.Vaults[0] with { SlowSince = Now.AddMinutes(-minutes) };

        Assert.Equal((counts, counts), (_world[Disk].Protected, _world[Disk].Unconfirmed));
        Assert.Contains(counts ? "counts until" : "has not answered since", Assert.Single(_world.Evaluate().Warnings));
    }

    private void Backup(string name, string vault, params string[] keys) =>
        _world.Job(name, "shop", vault, ["run=backup", "paths=/srv/shop", .. keys]);
}
