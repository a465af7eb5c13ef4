using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Contracts.Policies;
using Holdfast.Model.Presence;
using Holdfast.Model.Retention;
using Holdfast.Vault.Keeping;
using Holdfast.Vault.Snapshots;
using Holdfast.Workers.Jobs;
using static Holdfast.Workers.Tests.Jobs.SampleSnapshots;

namespace Holdfast.Workers.Tests.Jobs;

[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class PresenceCheckTests
{
    private static readonly RetentionClaim Logged = OfDatabase("gold", "within=30d") with { HasLogs = true };

    private RetentionClaim[] _claims = [OfFiles("gold", "last=2")];
    private Dictionary<string, DateTimeOffset> _logsSaved = [];
    private DateTimeOffset _now = TimeOf(Today);
    private List<string> _forgotten = [];
    private ExpectedPoints? _list;

    [Fact]
    public void Only_a_point_that_the_rules_keep_is_missing_and_holds_the_prune_for_two_weeks()
    {
        Compare(Files(1), Files(2), Files(3));

        Assert.Equal("", Compare(Files(2), Files(3)));
        Assert.Null(_list!.DataKeptUntil(_now));
        Assert.Equal("files-2 Missing", Compare(Files(3)));
        Assert.Equal(TimeOf(Today + 14), _list.DataKeptUntil(_now));

        _now = TimeOf(Today + 14);
        Assert.Equal("files-2 Missing", Compare(Files(3)));
        Assert.Null(_list.DataKeptUntil(_now));
        Assert.Equal("", Compare(Files(3), Files(4)));
    }

    [Fact]
    public void A_point_that_vanishes_twice_or_is_given_up_is_no_longer_copied_back()
    {
        Compare(Files(1), Files(2));
        Compare(Files(2));

        Assert.Equal("files-1 Returned", Compare(Files(1), Files(2)));
        Assert.Equal("files-1 MissingAgain", Compare(Files(2)));
        _list = _list!.AcceptUntil(_now, _now);
        Assert.Equal("files-1 Accepted", Compare(Files(2)));
        Assert.Null(_list.DataKeptUntil(_now));
    }

    [Fact]
    public void What_an_append_only_server_or_the_former_rules_expired_is_retention()
    {
        _claims = [OfFiles("gold", "last=1") with { IsPaused = true }];
        Compare(Files(1), Files(2));
        _claims = [OfFiles("gold", "last=9")];

        Assert.Equal("", Compare(Files(2)));
    }

    [Fact]
    public void The_trash_and_a_recorded_forget_are_no_loss_but_a_declared_prune_job_explains_nothing()
    {
        var rules = OfFiles("gold", "last=1") with { Policy = null };
        _claims = [OfFiles("gold", "last=9"), rules];
        Compare(Files(1), Files(2), Files(3), Files(4));
        var trashed = ForgetPlanner.ToTrash(Files(3), _now) with { Id = "files-3" };
        Assert.Equal("files-1 Missing, files-3 Accepted", Compare(Files(2), trashed, Files(4)));

        _forgotten = PresenceCheck.ForgottenBy(new([], [Files(2)], [], DeleteAfter: null));
        Assert.Equal("files-1 Missing, files-3 Accepted", Compare(Files(4)));

        _forgotten = ["files-1", "files-3"];
        Assert.Equal("files-3 Accepted", Compare(Files(4)));
    }

    [Fact]
    public void A_loss_holds_the_prune_for_two_weeks_also_if_its_policy_is_deleted()
    {
        Compare(Files(1), Files(2));
        Compare(Files(2));
        _claims = [];

        Assert.Equal("files-1 Missing", Compare(Files(2)));
        Assert.Equal(TimeOf(Today + 14), _list!.DataKeptUntil(_now));
        _now = TimeOf(Today + 14);
        Assert.Equal("", Compare(Files(2)));
    }

    [Fact]
    public void A_deleted_prune_job_explains_all_but_the_newest_point_once()
    {
        _claims = [OfFiles("gold", "last=9")];
        Compare(Files(1), Files(2), Files(3));
        _claims = [OfFiles("gold", "") with { PruneJob = null }];

        Assert.Equal("files-3 Missing", Compare(Files(2)));
        Assert.Equal("files-2 Missing, files-3 Missing", Compare());
    }

    [Fact]
    public void A_held_point_is_missed_whatever_the_rules_say()
    {
        Compare(Files(1) with { Tags = [ReservedTags.Hold] }, Files(2), Files(3));

        Assert.Equal("files-1 Missing", Compare(Files(2), Files(3)));
    }

    [Fact]
    public void Another_vault_at_the_location_starts_a_new_list()
    {
        Compare(Files(1));
        _list = _list! with { VaultId = "other" };

        Assert.Equal("", Compare());
    }

    [Fact]
    public void A_rollback_cuts_the_log_also_if_no_listing_saw_its_end()
    {
        _claims = [Logged];
        Compare(Base(1, "gold"), Log(2));
        _logsSaved = new() { [Database] = TimeOf(4) };

        Compare(Base(1, "gold"), Log(2));
        Assert.NotNull(_list!.Logs[0].Gap);
        Assert.True(_list.Logs[0].Gap!.RestorableUntil <= TimeOf(2));

        Compare(Base(1, "gold"), Log(2), Base(5, "gold"));
        Assert.Null(_list.Logs[0].Gap);
        Assert.Equal(new(_now, TimeOf(1), TimeOf(4)), _list.Logs[0].Loss);

        Compare(Base(1, "gold"), Log(2), Log(3), Log(4), Base(5, "gold"));
        Assert.Null(_list.DataKeptUntil(_now));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_gap_is_a_loss_only_if_the_vault_had_that_log(bool wasStored)
    {
        _claims = [Logged];
        Compare(wasStored ? [Base(1, "gold"), Log(2), Log(3), Log(4)] : [Base(1, "gold"), Log(2)]);

        Compare(Base(1, "gold"), Log(2), Log(4));

        Assert.Equal(TimeOf(1), _list!.Logs[0].Gap!.RestorableUntil);
        Assert.Equal(wasStored, _list.Logs[0].Loss is not null);
    }

    [Fact]
    public void The_log_of_a_database_that_was_created_again_is_a_gap_but_no_loss()
    {
        _claims = [Logged];
        Compare(Base(1, "gold"), Log(2));
        var facts = Protection.Databases.DatabaseFacts.Of(Log(3))! with { Id = "8" };

        Compare(Base(1, "gold"), Log(2), Log(3) with { Facts = new() { Unknown = facts.Format() } });

        Assert.Equal((TimeOf(1), null), (_list!.Logs[0].Gap!.RestorableUntil, _list.Logs[0].Loss));
    }

    [Fact]
    public void A_gap_that_a_base_backup_from_the_future_hid_from_the_log_job_is_no_loss()
    {
        _claims = [Logged];
        Compare(Base(1, "gold"), Log(2));
        _logsSaved = new() { [Database] = TimeOf(5) };

        Compare(Base(1, "gold"), Log(2), Log(5), Base(4, "gold") with { Time = TimeOf(Today + 1) });

        Assert.Equal((TimeOf(1), null), (_list!.Logs[0].Gap!.RestorableUntil, _list.Logs[0].Loss));
    }

    [Fact]
    public void A_list_that_is_too_long_keeps_the_newest_points_of_each_host()
    {
        var random = new Random(1);
        var points =
            from hour in Enumerable.Range(0, 8760)
            from host in (string[])["a", "b", "c", "d"]
            let time = TimeOf(0).AddHours(hour).AddTicks(random.Next())
            select new ExpectedPoint($"{random.Next():x8}", time, new(host, ["/srv"], [], []));

        var data = ExpectedPointsDocument.Encode(new("id", [.. points], [], []));

        Assert.InRange(data.Length, 1, 300_000);
        Assert.All(ExpectedPointsDocument.Decode(data)!.Points.GroupBy(point => point.Traits.Host), same =>
            Assert.True(same.Count() > 2500 && same.Last().Time > TimeOf(364))
        );
        Assert.Null(ExpectedPointsDocument.Decode(data[..100]));
    }

    /// <returns>The points that are not simply present.</returns>
    private string Compare(params Snapshot[] all)
    {
        var check = new PresenceCheck(
            new PresenceContext(null, _claims, _logsSaved, [], _forgotten),
            ContextOf([]),
            _now,
            TimeZoneInfo.Utc
        );
        _list = ExpectedPointsDocument.Decode(ExpectedPointsDocument.Encode(check.Compare(_list, "id", all)))!;
        return string.Join(
            ", ",
            _list.Points.Where(one => one.State != PresenceState.Present).Select(one => $"{one.Id} {one.State}")
        );
    }
}
