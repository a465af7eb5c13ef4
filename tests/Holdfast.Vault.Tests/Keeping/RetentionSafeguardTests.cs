using Holdfast.Model.Retention;
using Holdfast.Vault.Keeping;
using Holdfast.Vault.Snapshots;
using Holdfast.Vault.Tests.Snapshots;

namespace Holdfast.Vault.Tests.Keeping;

[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class RetentionSafeguardTests
{
    [Fact]
    public void Incomplete_snapshots_never_displace_complete_ones_and_marking_never_removes_more()
    {
        for (var seed = 0; seed < 300; seed++)
        {
            var random = new Random(seed);
            var unmarked = KeepRefereeTests
                .RandomHistory(random, Some.Noon)
                .Select((snapshot, index) => snapshot with { Id = $"{index}" })
                .ToList();
            var complete = unmarked.Where(_ => random.Next(3) == 0).ToList();
            var marked = unmarked.Select(snapshot =>
                complete.Contains(snapshot) ? snapshot
                : seed % 2 == 0 ? snapshot with { Facts = new() { IsIncomplete = true } }
                : snapshot with { Tags = [.. snapshot.Tags, ReservedTags.Repaired] }
            );
            var (rules, _) = KeepRefereeTests.RandomRules(random);

            var kept = Kept(marked, rules);

            HashSet<string> required = [.. Kept(complete, rules), .. Kept(unmarked, rules)];
            Assert.True(kept.IsSupersetOf(required), $"seed {seed}");
            Assert.All(kept.Except(required), id => Assert.Equal(complete.MaxBy(each => each.Time)!.Id, id));
        }
    }

    [Fact]
    public void A_missed_source_keeps_its_history_even_if_no_snapshot_is_complete()
    {
        var newestFirst = Enumerable
            .Range(0, 6)
            .Select(age =>
                Some.Snapshot(age, Some.Noon.AddDays(-age)) with
                {
                    Paths = ["/etc", "/gone", "/srv"],
                    Facts = new() { IsIncomplete = true, MissedSources = age < 3 ? ["/gone", "/srv"] : ["/gone"] },
                }
            );

        var decisions = SnapshotRules.Decide(newestFirst, new() { Last = 2 }, Some.Noon);

        Assert.Equal([true, true, false, true, true, false], decisions.Select(decision => decision.Keep));
    }

    [Fact]
    public void A_snapshot_kept_only_by_a_safeguard_does_not_excuse_a_mistyped_tag()
    {
        Snapshot[] all =
        [
            Some.Snapshot(1, Some.Noon.AddYears(1)),
            Some.Snapshot(2) with
            {
                Facts = new() { IsIncomplete = true },
            },
            Some.Snapshot(3, Some.Noon.AddDays(-1), tags: "monthly"),
            Some.Snapshot(4, Some.Noon.AddDays(-2), tags: ReservedTags.Hold),
        ];
        var rules = new KeepRules
        {
            Tags =
            [
                ["montly"],
            ],
        };

        var error = Assert.Throws<HoldfastException>(() =>
            ForgetPlanner.ByRules(all, SnapshotFilter.All, SnapshotGrouping.Default, rules, Some.Noon, default)
        );

        Assert.Equal("forget.removes-all", error.Code);
        Assert.Contains("'montly'", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(10, 27, 1, 48.5, true)] // The clocks went back: two days are 49 hours.
    [InlineData(10, 27, 1, 49.5, false)]
    [InlineData(3, 31, 2, 47.5, true)] // They went forward: never less than 48 hours.
    public void Daylight_saving_only_lengthens_a_span(int month, int day, int offset, double age, bool isKept)
    {
        var newest = new DateTimeOffset(2025, month, day, 12, 0, 0, TimeSpan.FromHours(offset));
        var older = Some.Snapshot(2, newest.AddHours(-age));
        var zone = TimeZoneInfo.FindSystemTimeZoneById("Europe/Berlin");

        var kept = Kept([Some.Snapshot(1, newest), older], new() { Within = new(0, 0, 2, 0), Zone = zone });

        Assert.Equal(isKept, kept.Contains(older.Id));
    }

    private static HashSet<string> Kept(IEnumerable<Snapshot> snapshots, KeepRules rules) =>
        [
            .. SnapshotRules
                .Decide(snapshots, rules, Some.Noon)
                .Where(each => each.Keep)
                .Select(each => each.Snapshot.Id),
        ];
}
