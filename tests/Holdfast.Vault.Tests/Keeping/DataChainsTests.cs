using Holdfast.Vault.Keeping;
using Holdfast.Vault.Snapshots;
using Holdfast.Vault.Tests.Snapshots;

namespace Holdfast.Vault.Tests.Keeping;

/// <summary>Each letter is the file system in one day's snapshot, and a dash is a snapshot that names none.</summary>
[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class DataChainsTests
{
    [Theory]
    [InlineData("--aa", "23", 0)]
    [InlineData("aa--", "23", 0)]
    [InlineData("aaabbb", "1245", 1)]
    [InlineData("--abbb", "1245", 1)]
    [InlineData("aabaa", "234", 1)]
    public void A_new_file_system_displaces_nothing_and_a_recovered_one_continues_its_chain(
        string days,
        string kept,
        int warnings
    )
    {
        var plan = KeepTwo(days, "/srv", id => new() { FileSystems = id == "-" ? [] : [("shop/data", id)] });

        Assert.Equal((kept, warnings), (Kept(plan), ForgetPlanner.Warnings(plan, new()).Count()));
    }

    [Fact]
    public void Images_of_a_device_that_was_formatted_again_displace_nothing() =>
        Assert.Equal("1245", Kept(KeepTwo("aaabbb", "/dev/sdb", id => new() { Volumes = [id] })));

    private static ForgetPlan KeepTwo(string days, string path, Func<string, SnapshotFacts> factsOf)
    {
        var all = days.Select(
            (id, day) =>
                Some.Snapshot(day, Some.Noon.AddDays(day)) with
                {
                    Paths = [path],
                    Facts = SnapshotFacts.Parse(factsOf($"{id}").Format()),
                }
        );
        return ForgetPlanner.ByRules([.. all], new(), new(), new() { Last = 2 }, Some.Noon.AddDays(9), default);
    }

    private static string Kept(ForgetPlan plan)
    {
        var kept = plan.Groups.SelectMany(group => group.Decisions).Where(one => one.Keep);
        return string.Concat(kept.Select(one => (one.Snapshot.Time - Some.Noon).Days).Order());
    }
}
