using Holdfast.Vault.Snapshots;

namespace Holdfast.Vault.Tests.Snapshots;

[Tier(Tier.Quick), Area(Area.Disaster)]
public sealed class SnapshotSelectorTests
{
    private static readonly SnapshotSelector Selector = new(Some.Noon.AddHours(10))
    {
        Cluster = "own",
        Predecessors = new Dictionary<string, DateTimeOffset> { ["former"] = Some.Noon.AddHours(3) },
    };

    private static readonly Snapshot Good = At(1);

    private static readonly Dictionary<string, Snapshot> Ineligible = new()
    {
        ["another cluster (ID staging)"] = At(2, "staging"),
        ["after this one was restored"] = At(4, "former"),
        ["in the trash"] = At(2) with { Tags = [ReservedTags.DeleteAfter(Some.Noon.AddDays(9))] },
        ["dated in the future"] = At(12),
        ["safety copy"] = At(2) with { Facts = Good.Facts with { IsSafetyCopy = true } },
        ["is incomplete"] = At(2) with { Facts = Good.Facts with { IsIncomplete = true } },
        ["was repaired"] = At(2) with { Tags = [ReservedTags.Repaired] },
    };

    public static TheoryData<string> Reasons => [.. Ineligible.Keys];

    [Theory]
    [MemberData(nameof(Reasons))]
    public void An_ineligible_snapshot_is_skipped_with_its_reason_unless_it_is_named(string reason)
    {
        var newer = Ineligible[reason];

        var (selected, named) = (Selector.Select([Good, newer], "db/data"), Selector.Named(newer, "db/data"));

        Assert.Same(Good, selected.Snapshot);
        Assert.StartsWith($"Snapshot {newer.ShortId} of db/data", Assert.Single(selected.Warnings));
        Assert.Contains(reason, selected.Warnings[0]);
        Assert.Null(Selector.Select([newer], "db/data").Snapshot);
        Assert.Same(newer, named.Snapshot);
        Assert.Contains(reason, Assert.Single(named.Warnings));
    }

    [Fact]
    public void A_predecessor_and_a_small_clock_skew_are_accepted()
    {
        Assert.True(Selector.Accepts(At(3, "former")));
        Assert.True(Selector.Accepts(Good with { Time = Selector.Now.AddMinutes(5) }));
    }

    [Fact]
    public void A_snapshot_that_names_no_cluster_is_selected_with_a_warning()
    {
        var released = At(2, cluster: null);

        var selected = Selector.Select([Good, released], "db/data");

        Assert.Same(released, selected.Snapshot);
        Assert.Contains("names no cluster", Assert.Single(selected.Warnings));
    }

    [Fact]
    public void Only_newer_snapshots_are_reported_and_each_reason_once()
    {
        var selected = Selector.Select([At(0, "staging"), Good, At(2, "staging"), At(3, "staging")], "db/data");

        Assert.EndsWith("The same applies to 1 more.", Assert.Single(selected.Warnings));
    }

    [Fact]
    public void As_of_includes_the_second_that_a_listing_shows_and_nothing_later()
    {
        var listed = At(2) with { Time = Some.Noon.AddHours(2).AddMilliseconds(400) };
        Snapshot[] all = [Good, listed, At(3)];

        Assert.Same(listed, (Selector with { AsOf = Some.Noon.AddHours(2) }).Select(all, "x").Snapshot);
        Assert.Same(Good, (Selector with { AsOf = listed.Time.AddMilliseconds(-1) }).Select(all, "x").Snapshot);
        Assert.Null((Selector with { AsOf = Some.Noon }).Select(all, "x").Snapshot);
    }

    [Fact]
    public void A_backup_that_was_still_reading_at_the_as_of_time_says_so()
    {
        var slow = Good with { Summary = new() { BackupEnd = Some.Noon.AddHours(3) } };

        var selected = (Selector with { AsOf = Some.Noon.AddHours(2) }).Select([slow], "x");

        Assert.Contains("may contain changes made after --as-of", Assert.Single(selected.Warnings));
    }

    private static Snapshot At(int hour, string? cluster = "own") =>
        Some.Snapshot(hour, Some.Noon.AddHours(hour)) with
        {
            Facts = new() { Cluster = cluster },
        };
}
