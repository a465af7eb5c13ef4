using Holdfast.Agent.Looks;
using Holdfast.Cluster;
using Holdfast.Contracts.Helpers;

namespace Holdfast.Agent.Tests.Looks;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class NodeLookTests
{
    [Theory]
    [InlineData("the cache is of another vault")]
    [InlineData("a file named ' is left out: ' was retried")]
    public void A_list_of_which_nothing_was_left_out_is_whole(string said) => NodeLook.RequireAll([new(HelperWarningKind.General, said)]);

    [Theory]
    [InlineData(1, "A snapshot cannot be read: snapshot 0a1b2c3d")]
    [InlineData(3, "3 snapshots cannot be read: snapshot 0a1b2c3d")]
    public void A_list_of_which_something_was_left_out_is_refused_by_the_name_of_the_first(int missing, string sentence)
    {
        var said = Enumerable.Range(0, missing).Select(i => new HelperWarning(HelperWarningKind.ItemOmitted, $"snapshot 0a1b2c3d{(i == 0 ? "" : i)}: it is damaged.")).Prepend(new(HelperWarningKind.General, "something else"));

        var refused = Assert.Throws<HoldfastException>(() => NodeLook.RequireAll(said));

        Assert.Equal(("look.incomplete", ErrorKind.Conflict), (refused.Code, refused.Kind));
        Assert.StartsWith(sentence, refused.Message, StringComparison.Ordinal);
        Assert.EndsWith("it is damaged.", refused.Message, StringComparison.Ordinal);
    }
}
