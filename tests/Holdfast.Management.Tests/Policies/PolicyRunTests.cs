using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Policies;
using static Holdfast.Management.Tests.Policies.PolicySamples;

namespace Holdfast.Management.Tests.Policies;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class PolicyRunTests
{
    [Theory]
    [InlineData("tree:/srv/data@a", "/srv/data on a")]
    [InlineData("directory:/srv/data@a", "/srv/data on a")]
    [InlineData("tree:/@a", "/ on a")]
    [InlineData("tree:/mnt/@home", "/mnt/@home")]
    [InlineData("tree:/srv@role/files", "/srv in role files")]
    [InlineData("machine:a@a", "machine a")]
    [InlineData("shared-volume:shop/data+shop/log", "disks shop/data, shop/log")]
    public void An_item_can_be_selected_by_the_name_that_is_shown(string key, string shown)
    {
        Assert.Equal(shown, DisplayNames.OfItem(key));
        Assert.True(DisplayNames.Matches(key, shown));
    }

    [Fact]
    public void Only_the_backups_of_the_policy_are_started()
    {
        JobInfo[] jobs =
        [
            Job("a", "backup"),
            Job("b", "prune"),
            Job("c", "restore"),
            Job("d-log", "database"),
            Job("e", "backup") with
            {
                Policy = "other",
            },
        ];

        Assert.Equal("a", Assert.Single(PolicyRunner.SelectBackups(Gold, "/srv/", jobs)).Name);
        Assert.Equal(
            "policy.item-not-found",
            Assert.Throws<HoldfastException>(() => PolicyRunner.SelectBackups(Gold, "/s", jobs)).Code
        );
    }

    private static JobInfo Job(string name, string kind) =>
        new(name, kind, "daily", default, "", "a", null, null, null) { Policy = "gold", Item = "tree:/srv@a" };
}
