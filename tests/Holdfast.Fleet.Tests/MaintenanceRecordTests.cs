using Holdfast.Fleet.Machines;

namespace Holdfast.Fleet.Tests;

[Tier(Tier.Quick), Area(Area.Fleet)]
public sealed class MaintenanceRecordTests
{
    [Fact]
    public void A_released_record_keeps_its_off_site_errors_and_is_copied_again()
    {
        var time = DateTimeOffset.UnixEpoch;
        var released = new MaintenanceRecord(
            Copy: new(time, "unreachable"),
            Copied: time,
            CopiedRevision: "1",
            Offsite: new(time, "damaged")
        );

        var state = released.CopyAt("/offsite");

        Assert.Equal(("unreachable", "damaged"), (state.Copy?.Error, state.Check?.Error));
        Assert.Null(state.Revision);
    }
}
