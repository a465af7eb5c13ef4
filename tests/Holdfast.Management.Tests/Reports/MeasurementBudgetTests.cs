using Holdfast.Management.Capacity;

namespace Holdfast.Management.Tests.Reports;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class MeasurementBudgetTests
{
    [Theory]
    [InlineData(5, 0, true)]
    [InlineData(40, 900, false)]
    [InlineData(40, 1100, true)]
    public void Only_costly_measurements_delay_the_next(int spent, int elapsed, bool expected)
    {
        var budget = default(MeasurementBudget).After(TimeSpan.FromDays(1)).Spend(TimeSpan.FromSeconds(spent));

        Assert.Equal(expected, budget.After(TimeSpan.FromSeconds(elapsed)).IsAvailable);
    }
}
