using Holdfast.Management.Alerts;

namespace Holdfast.Management.Tests.Alerts;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class AlertTextTests
{
    [Fact]
    public void A_file_name_cannot_use_the_mention_syntax_of_Slack()
    {
        var text = AlertText.Chat("lab", Deliveries.Some("Cannot read R&D/<!channel>.").Message);

        Assert.StartsWith("[lab] critical: Cannot read R&amp;D/&lt;!channel&gt;.\n", text, StringComparison.Ordinal);
    }
}
