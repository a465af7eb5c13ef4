using Holdfast.Agent.Resources.VirtualMachines.Backups;

namespace Holdfast.Agent.Tests.Resources.VirtualMachines;

[Tier(Tier.Quick), Area(Area.Volumes)]
public sealed class BitmapPlanTests
{
    private static readonly GuestDisk Disk = new("disk0", "/srv/a.qcow2", "qcow2", 1 << 20, HasSnapshots: false, []);

    [Fact]
    public void The_base_and_the_bitmaps_of_others_stay_and_that_of_a_failed_backup_goes()
    {
        DirtyBitmap[] bitmaps = [Of("job", "1"), Of("job", "2"), Of("other", "1"), new("libvirt", true, false, false)];

        var plan = BitmapPlan.Of(Disk with { Bitmaps = bitmaps }, "job", since: "1", "3");

        Assert.Equal(bitmaps[0].Name, plan.Base);
        Assert.Equal([bitmaps[1].Name], plan.Remove);
    }

    [Fact]
    public void A_doubtful_bitmap_is_no_base()
    {
        var good = Of("job", "1");
        GuestDisk[] doubtful =
        [
            Disk with
            {
                Bitmaps = [good with { IsUsable = false }],
            },
            Disk with
            {
                Bitmaps = [good with { IsRecording = false }],
            },
            Disk with
            {
                Bitmaps = [good],
                HasSnapshots = true,
            },
            Disk with
            {
                Bitmaps = [good],
                Path = "/srv/renamed.qcow2",
            },
            Disk with
            {
                Bitmaps = [Of("job", "0")],
            },
        ];

        Assert.All(doubtful, disk => Assert.Null(BitmapPlan.Of(disk, "job", since: "1", "2").Base));
    }

    [Fact]
    public void The_oldest_bitmap_of_other_chains_goes_when_there_are_too_many()
    {
        var others = Enumerable.Range(0, BitmapPlan.MaxOthers + 1).Select(age => Of($"job{age}", $"{age:00}")).ToList();

        var plan = BitmapPlan.Of(Disk with { Bitmaps = others }, "job", since: null, "99");

        Assert.Equal([others[0].Name], plan.Remove);
    }

    private static DirtyBitmap Of(string chain, string checkpoint) =>
        new(BitmapPlan.Of(Disk, chain, null, checkpoint).Next, IsPersistent: true, IsRecording: true, IsUsable: true);
}
