using Holdfast.Contracts.History;
using Holdfast.Management.Alerts;
using Holdfast.Management.Alerts.Sources;

namespace Holdfast.Management.Tests.Alerts;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class HistorySignalsTests
{
    [Theory]
    [InlineData(null, null, 0)]
    [InlineData("Node b is down.", null, 1)]
    [InlineData(null, "The database has no primary.", 1)]
    public void History_that_is_stuck_for_an_hour_is_reported(string? gapProblem, string? moveProblem, int expected)
    {
        var world = new AlertWorld { Settings = new(DefaultAlertRules.All, ["admins"], []) };
        var history = new HistoryStatus
        {
            Storage = "sqlite",
            Location = "a",
            Available = true,
            Missing = [new("file", "b", null, null, gapProblem)],
            MoveProblem = moveProblem,
            ImportedFiles = [],
            Warnings = [],
        };

        world.See([.. HistorySignals.Of(history)]);
        world.Pass(59);
        Assert.Empty(world.Told);

        world.Pass(1);
        Assert.Equal(expected, world.Sent.Count);
    }
}
