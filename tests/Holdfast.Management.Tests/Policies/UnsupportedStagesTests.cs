using Holdfast.Management.Policies;

namespace Holdfast.Management.Tests.Policies;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class UnsupportedStagesTests
{
    [Theory]
    [InlineData("items: [{ directory: /srv/data, node: a }]", null)]
    [InlineData("items: [{ directory: /srv/projects/plans }]", null)]
    [InlineData("items: [{ directory: /mnt/nfs }]", "Rebuild is not supported for /mnt/nfs. Network storage")]
    [InlineData("items: [{ directory: /var, node: a }]", "Rebuild is not supported for /var on a. A new host")]
    [InlineData("items: [{ node: '*' }]", "Rebuild is not supported for node a, node b. A new host")]
    [InlineData("items: [{ image: /dev/sdb, with: files }]", "Backup has a condition for image /dev/sdb in role files")]
    [InlineData("fleet: [{ machines: '*', paths: [/home] }]", "Test restore is not supported for fleet item files.")]
    public void A_preview_names_the_items_that_lack_a_stage_with_the_reason(string items, string? expected)
    {
        var yaml = $"kind: Policy\nname: gold\nvaults: [office]\nschedule: every 1h\n{items}";
        var policy = PolicyText.Read(yaml, "gold.yaml").Policies[0];

        var notes = PolicySamples.Compile(policy).Warnings.Where(warning => warning.Field == "").ToList();

        Assert.Equal(expected is null ? 0 : 1, notes.Count);
        Assert.All(notes, note => Assert.StartsWith(expected, note.Message));
    }
}
