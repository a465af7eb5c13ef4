using System.Collections.Immutable;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Contracts.Policies;
using Holdfast.Model.Points;
using Holdfast.Model.Retention;
using Holdfast.Vault.Keeping;
using Holdfast.Vault.Snapshots;
using Holdfast.Workers.Jobs;
using static Holdfast.Workers.Tests.Jobs.SampleSnapshots;

namespace Holdfast.Workers.Tests.Jobs;

[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class VaultRetentionTests
{
    private static readonly RetentionClaim Daily = OfDatabase("daily", "last=1");
    private static readonly RetentionClaim Archive = OfDatabase("archive", "last=2");
    private static readonly Contracts.Jobs.CopyJob Copy = new(new("/far", ""), new("/near", ""), [])
    {
        Host = Database,
    };

    [Fact]
    public void A_policy_counts_and_expires_only_its_own_base_backups()
    {
        Snapshot[] all = [Base(1, "archive"), Base(2, "archive"), Base(3, "daily"), Base(4, "daily")];

        Assert.Equal("base-3", Forgotten(all, Daily, Archive));
        Assert.Equal("", Forgotten(all, Archive, Daily));
    }

    [Fact]
    public void A_released_base_backup_expires_only_if_every_policy_of_its_database_agrees()
    {
        Snapshot[] all = [Base(1), Base(2), Base(3)];

        Assert.Equal("base-1 base-2", Forgotten(all, Daily));
        Assert.Equal("base-1", Forgotten(all, Daily, Archive));
        Assert.Equal("", Forgotten(all, Daily, Archive with { IsPaused = true }));
        Assert.Equal("", Forgotten(all, Daily, OfDatabase("forever", "")));
    }

    [Fact]
    public void Backups_that_an_older_node_makes_for_another_policy_do_not_displace_its_own() =>
        Assert.Equal("base-2", Forgotten([Base(1, "daily"), Base(2), Base(3)], Daily));

    [Fact]
    public void Backups_by_hand_and_of_a_deleted_policy_stay_and_are_listed()
    {
        Snapshot[] all = [Base(1) with { Tags = [] }, Base(2, "deleted"), Base(3, "daily"), Base(4, "daily")];

        Assert.Equal("base-3", Forgotten(all, Daily));
        var unmanaged = Change(all, [Daily], new()).Unmanaged;
        Assert.Equal([("policy/deleted", true), (null, false)], unmanaged.Select(one => (one.Owner, one.FromJob)));
    }

    [Fact]
    public void Only_the_window_and_held_base_backups_keep_the_log()
    {
        var policy = OfDatabase("gold", "within=3d yearly=7") with { HasLogs = true };
        Snapshot[] bases = [Base(-30, "gold"), Base(90, "deleted"), Base(96, "gold"), Base(100, "gold")];
        Snapshot[] logs = [Log(50), Log(92), Log(96), Log(97), Log(98), Log(99)];
        var held = Base(91, "gold") with { Tags = [ReservedTags.Hold] };

        Assert.Equal("log-50 log-92", Forgotten([.. bases, .. logs], policy));
        Assert.Equal("log-50", Forgotten([.. bases, .. logs, held], policy));
    }

    [Fact]
    public void A_base_backup_with_former_paths_keeps_no_log_outside_the_window()
    {
        var policy = OfDatabase("gold", "within=3d") with { HasLogs = true };
        Snapshot[] all = [Base(10) with { Paths = ["/old"] }, Log(50), Base(96, "gold"), Log(97), Base(100, "gold")];

        Assert.Equal("log-50", Forgotten(all, policy));
    }

    [Theory, InlineData(false, 0), InlineData(true, 1)]
    public void A_declared_prune_job_manages_snapshots_only_while_it_can_run(bool isPaused, int unmanaged)
    {
        var declared = OfFiles("mine", "last=1") with { Policy = null, Host = null, IsPaused = isPaused };

        Assert.Equal(unmanaged, Change([Files(1)], [declared], new()).Unmanaged.Count);
    }

    [Theory, InlineData(95), InlineData(80)]
    public void A_base_backup_that_is_dated_too_early_neither_ends_the_window_nor_expires(int day)
    {
        var policy = OfDatabase("gold", "within=3d") with { HasLogs = true };
        var backdated = Base(99, "gold") with { Time = TimeOf(day), Id = "backdated" };
        var facts = backdated.Facts.Unknown.Where(fact => !fact.Contains("stop-time", StringComparison.Ordinal));
        backdated = backdated with { Facts = backdated.Facts with { Unknown = [.. facts] } };

        Assert.Equal("", Forgotten([Base(94, "gold"), backdated, Log(98), Log(99), Base(100, "gold")], policy));
    }

    [Fact]
    public void A_short_window_leaves_the_log_of_a_longer_one()
    {
        var brief = OfDatabase("brief", "within=1d") with { HasLogs = true };
        var wide = OfDatabase("wide", "within=30d") with { HasLogs = true };
        Snapshot[] all = [Log(50), Base(60, "wide"), Log(61), Log(80), Base(98, "brief"), Base(100, "wide")];

        Assert.Equal("log-50", Forgotten(all, brief, wide));
    }

    [Fact]
    public void A_damaged_point_or_one_that_failed_its_test_displaces_no_sound_one()
    {
        var policy = OfFiles("gold", "last=1");
        Snapshot[] all = [Files(1), Files(2), Files(3)];

        Assert.Equal("files-1 files-2", Forgotten(all, policy));
        Assert.Equal("files-1", Forgotten([all[0], all[1], all[2] with { IsDamaged = true }], policy));
        Assert.Equal("files-1", Forgotten(all, policy with { FailedTests = [all[2].Time.ToUnixTimeSeconds()] }));
    }

    [Fact]
    public void An_item_that_gains_a_path_keeps_one_history_unless_a_release_began_it()
    {
        var policy = OfFiles("gold", "last=1");
        var wider = Files(3) with { Paths = ["/a", "/b"] };

        Assert.Equal("files-1 files-2", Forgotten([Files(1), Files(2), wider], policy));
        Assert.Equal("files-1", Forgotten([Files(1, policy: null), Files(2, policy: null), wider], policy));
    }

    [Fact]
    public void The_last_point_of_a_removed_disk_stays()
    {
        Snapshot[] all = [Files(1) with { Paths = ["/a", "/b"] }, Files(2) with { Paths = ["/a", "/b"] }, Files(3)];

        Assert.Equal("files-1", Forgotten(all, OfFiles("gold", "last=1")));
    }

    [Fact]
    public void A_policy_expires_another_history_only_up_to_the_point_that_it_adopted()
    {
        Snapshot[] all = [Files(1, "old"), Files(2, "old"), Files(3, "old"), Files(4)];
        var policy = OfFiles("gold", "last=1");
        var adopted = new Dictionary<string, DateTimeOffset> { [History.IdOf(all[0].ToPoint())] = all[1].Time };

        Assert.Equal("", Forgotten(all, policy));
        Assert.Equal("files-1 files-2", Forgotten(all, policy with { Adopted = adopted }));
    }

    [Fact]
    public void A_declared_prune_job_spares_what_a_policy_keeps()
    {
        Snapshot[] all = [Files(1), Files(2), Files(3)];
        var declared = OfFiles("gold", "last=1") with { Policy = null, PruneJob = "mine" };

        Assert.Equal("files-1 files-2", Forgotten(all, declared));
        Assert.Equal("files-1", Forgotten(all, declared, OfFiles("gold", "last=2")));
    }

    [Fact]
    public void A_preview_of_lower_retention_counts_what_goes_and_names_the_oldest_that_stays()
    {
        Snapshot[] all = [.. Enumerable.Range(1, 6).Select(day => Files(day))];
        var lower = OfFiles("gold", "last=2");

        var report = Change(all, [OfFiles("gold", "last=5")], new(Policies: ["gold"], Claims: [lower]));

        Assert.Equal((3, 1, all[4].Time), (report.RestorePoints, report.AlreadyDue, report.OldestKept));
        Assert.Equal(["files-4", "files-3", "files-2"], report.Expiring.Select(point => point.Id));
        Assert.Equal("files-1 files-2 files-3 files-4", Forgotten(all, lower));
    }

    [Fact]
    public void A_preview_of_deleting_a_policy_counts_what_it_alone_kept()
    {
        Snapshot[] all = [Base(1), Base(2, "archive"), Base(3, "daily")];

        var report = Change(all, [Daily, Archive], new(Policies: ["archive"]));

        Assert.Equal("base-1", Assert.Single(report.Expiring).Id);
        Assert.True(Assert.Single(report.Unmanaged) is { Owner: "policy/archive", WasManaged: true });
    }

    [Fact]
    public void A_preview_counts_a_base_backup_that_stays_only_as_long_as_its_log()
    {
        Snapshot[] all = [Base(60, "gold"), Log(61), Base(90, "other"), Base(100, "gold")];
        var archiving = OfDatabase("other", "within=1d") with { HasLogs = true };
        RetentionClaim[] before = [OfDatabase("gold", "within=30d"), archiving with { HasLogs = false }];

        var report = Change(all, before, new(Policies: ["other"], Claims: [archiving]));

        Assert.Equal((1, "base-60"), (report.LogSnapshots, Assert.Single(report.Expiring).Id));
    }

    [Fact]
    public void An_expiry_spares_held_and_later_snapshots_and_refuses_a_managed_history()
    {
        Snapshot[] all = [Files(1), Files(2) with { Tags = [ReservedTags.Hold] }, Files(3), Files(4)];
        var id = History.IdOf(all[0].ToPoint());

        Assert.Equal("files-1 files-3", IdsOf(Read(all, []).PlanExpiry(id, all[2].Time, TimeSpan.Zero)));
        var managed = Read(all, [OfFiles("gold", "")]);
        var error = Assert.Throws<HoldfastException>(() => managed.PlanExpiry(id, all[2].Time, TimeSpan.Zero));
        Assert.Equal("history.not-found", error.Code);
    }

    [Fact]
    public void An_unmanaged_log_cannot_expire_before_its_base_backups()
    {
        var vault = Read([Base(1, "deleted"), Log(2)], []);
        var id = History.IdOf(vault.Points[1]);

        var error = Assert.Throws<HoldfastException>(() => vault.PlanExpiry(id, TimeOf(Today), TimeSpan.Zero));
        Assert.Equal("history.needed", error.Code);
    }

    [Fact]
    public void A_copy_takes_the_log_of_its_window_and_no_backup_of_another_policy()
    {
        Snapshot[] source =
        [
            Base(1, "gold"),
            Log(2),
            Base(3, "gold"),
            Log(4),
            Base(5, "other"),
            Base(8, "gold"),
            Log(9),
        ];
        var claim = OfDatabase("gold", "within=4d") with { HasLogs = true };

        var plan = PlanCopy(claim, source, []);

        Assert.Equal("base-3 log-4 base-8 log-9", string.Join(' ', plan.Wanted.Select(snapshot => snapshot.Id)));
        Assert.Empty(PlanCopy(claim with { IsPaused = true }, source, [.. plan.Wanted]).Wanted);
        Assert.Equal(TimeOf(20), plan.SecuredUntil(logSaved: TimeOf(20)));
    }

    [Fact]
    public void A_copy_reports_a_full_base_backup_that_expired_before_it_was_copied()
    {
        var trashed = ForgetPlanner.ToTrash(Base(2, "gold"), TimeOf(Today + 1)) with { Id = "base-2" };

        Assert.Empty(AfterGaps(Base(2, "gold"), Base(3, "gold")));
        Assert.Equal(["base-3"], AfterGaps(Base(3, "gold")));
        Assert.Equal(["base-3"], AfterGaps(trashed, Base(3, "gold")));

        static IEnumerable<string> AfterGaps(params Snapshot[] source) =>
            PlanCopy(OfDatabase("gold", ""), source, [Base(1, "gold")], ["base-2", "base-3"])
                .AfterGaps.Select(one => one.Id);
    }

    [Fact]
    public void A_copy_secures_nothing_past_a_gap_in_the_log()
    {
        var plan = PlanCopy(OfDatabase("gold", "") with { HasLogs = true }, [Base(1, "gold"), Log(2), Log(4)], []);

        Assert.Equal(TimeOf(1), plan.SecuredUntil(logSaved: TimeOf(20)));
        Assert.Equal(0, plan.LastLog(Copy, []));
    }

    [Fact]
    public void A_copy_does_not_vouch_for_log_that_the_targets_newest_base_backup_cannot_reach()
    {
        var backdated = Base(9, "gold") with { Time = TimeOf(1) };
        var plan = PlanCopy(OfDatabase("gold", "") with { HasLogs = true }, [backdated, Log(9), Log(10)], []);

        Assert.Equal(TimeOf(10).ToUnixTimeMilliseconds(), plan.LastLog(Copy, []));
        Assert.Equal(0, plan.LastLog(Copy, [Base(5, "other")]));
    }

    [Fact]
    public void A_copied_log_without_a_base_backup_secures_nothing() =>
        Assert.Null(PlanCopy(OfDatabase("gold", "") with { HasLogs = true }, [Log(2)], []).SecuredUntil(TimeOf(3)));

    [Fact]
    public void A_first_vault_that_a_rebuild_has_put_at_the_copy_keeps_what_the_copy_keeps()
    {
        Snapshot[] all = [Files(1), Files(40), Files(41), Files(42)];
        var copy = OfFiles("gold", "monthly=12") with { PruneJob = "gold-copy-prune" };

        Assert.Equal("files-40 files-41", Forgotten(all, OfFiles("gold", "last=1"), copy));
    }

    [Fact]
    public void A_later_point_without_a_mark_displaces_neither_the_last_good_one_nor_the_record_of_the_change()
    {
        Snapshot[] all = [Files(1), Files(2), Suspect(3, since: 2), Suspect(4, since: 2), Files(5), Files(6)];

        Assert.Equal("files-1 files-3 files-5", Forgotten(all, OfFiles("gold", "last=1")));
    }

    [Fact]
    public void An_acceptance_stays_while_suspect_points_still_arrive()
    {
        var acceptance = Files(3) with { Facts = Files(3).Facts with { AcceptedChange = TimeOf(1) } };
        Snapshot[] all = [Files(1), Suspect(2, since: 1), acceptance, Suspect(4, since: 1)];

        Assert.Equal("files-1 files-2", Forgotten(all, OfFiles("gold", "last=1")));
    }

    [Fact]
    public void A_copy_gets_the_adopted_points_that_its_rules_keep()
    {
        Snapshot[] all = [Files(1, "old"), Files(2, "old"), Files(3, "old"), Files(4)];
        var adopted = new Dictionary<string, DateTimeOffset> { [History.IdOf(all[0].ToPoint())] = all[1].Time };
        var claim = OfFiles("gold", "last=2") with { Adopted = adopted, PruneJob = "gold" + PolicyJobKeys.PruneSuffix };

        Assert.Equal(["files-2", "files-4"], PlanCopy(claim, all, []).Wanted.Select(snapshot => snapshot.Id));
    }

    [Fact]
    public void Accepting_one_dropout_twice_does_not_accept_another()
    {
        Dropout[] both = [new("/a", IsMount: false, TimeOf(1), "1"), new("/b", IsMount: true, TimeOf(2), "2")];
        List<Snapshot> all = [With(1), With(2, both[0]), With(3, both)];

        all.Add(SuspectSnapshots.Accept(all[0].Id, all) with { Id = new('4', 64) });

        Assert.Equal([both[1]], all[^1].Facts.Dropouts);
        Assert.Throws<HoldfastException>(() => SuspectSnapshots.Accept(all[0].Id, all));

        static Snapshot With(int day, params Dropout[] dropouts) =>
            Files(day) with
            {
                Id = new((char)('0' + day), 64),
                Facts = Files(day).Facts with
                {
                    Coverage = new() { Tree = "" },
                    Dropouts = dropouts,
                },
            };
    }

    private static Snapshot Suspect(int day, int since) =>
        Files(day) with
        {
            Facts = Files(day).Facts with { Suspicion = new(TimeOf(since), $"files-{since}") },
        };

    private static CopyPlan PlanCopy(RetentionClaim claim, Snapshot[] source, Snapshot[] target, string[]? bases = null)
    {
        var context = ContextOf([claim]);
        context = context with
        {
            Job = "gold",
            NewBaseBackups = bases,
            Properties = context.Properties.Add("policy", PropertyValue.Of("gold")),
        };
        return CopyPlan.Of(Copy with { Host = claim.Host }, context, source, target, context.Due, TimeZoneInfo.Utc);
    }

    /// <summary>Runs the prune job of the first claim.</summary>
    private static string Forgotten(Snapshot[] all, params RetentionClaim[] claims)
    {
        var context = ContextOf(claims) with
        {
            Job = claims[0].PruneJob!,
            Properties = new Dictionary<string, PropertyValue>
            {
                ["run"] = PropertyValue.Of("prune"),
                ["vault"] = PropertyValue.Of("/vault"),
                ["password-file"] = PropertyValue.Of("/password"),
                ["host"] = PropertyValue.Of(claims[0].Host!),
                ["keep"] = PropertyValue.Of(claims[0].Keep),
            }.ToImmutableSortedDictionary(),
        };
        return IdsOf(Read(all, context).Plan(RetentionReports.JobOf(context)));
    }

    private static RetentionReport Change(Snapshot[] all, RetentionClaim[] claims, RetentionQuery query) =>
        RetentionReports.OfChange(Read(all, claims), query);

    private static VaultRetention Read(Snapshot[] all, RetentionClaim[] claims) => Read(all, ContextOf(claims));

    private static VaultRetention Read(Snapshot[] all, WorkerAssignment context) =>
        new([.. all.OrderBy(snapshot => snapshot.Time)], context, context.Due, TimeZoneInfo.Utc);

    private static string IdsOf(ForgetPlan plan) =>
        string.Join(' ', plan.Forget.OrderBy(snapshot => snapshot.Time).Select(snapshot => snapshot.Id));
}
