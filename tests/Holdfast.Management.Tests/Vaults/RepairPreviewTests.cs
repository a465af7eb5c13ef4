using Holdfast.Contracts.Helpers.Vaults;
using Holdfast.Management.Vaults;

namespace Holdfast.Management.Tests.Vaults;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class RepairPreviewTests
{
    [Fact]
    public void The_damaged_snapshots_are_unknown_unless_the_node_lists_the_unreadable_ones()
    {
        var released = new RepairLine(false, [], [new("repaired", "aaaaaaaa", null)]);
        var current = released with { UnreadableSnapshots = ["bbbbbbbb"] };

        Assert.Null(WorkPreviews.Of(released).DamagedSnapshots);
        Assert.Equal(["bbbbbbbb", "aaaaaaaa"], WorkPreviews.Of(current).DamagedSnapshots);
    }
}
