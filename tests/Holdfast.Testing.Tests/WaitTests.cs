namespace Holdfast.Testing.Tests;

[Tier(Tier.Quick), Area(Area.Tooling)]
public sealed class WaitTests
{
    [Fact]
    public async Task The_first_accepted_value_is_returned()
    {
        var count = 0;
        Assert.Equal(3, await Wait.ForValueAsync(() => Task.FromResult(++count), value => value >= 3));
    }

    [Fact]
    public async Task A_timeout_reports_the_condition_and_the_last_value()
    {
        var timeout = await Assert.ThrowsAsync<TimeoutException>(() =>
            Wait.ForValueAsync(() => Task.FromResult<int[]>([1, 2]), rows => rows.Length > 2, limit: TimeSpan.Zero)
        );
        Assert.EndsWith("waiting for rows => rows.Length > 2. Last value: [1, 2]", timeout.Message);
        Assert.Throws<TimeoutException>(() => Wait.Until(() => false, limit: TimeSpan.Zero));
    }

    [Fact]
    public async Task An_assertion_is_retried_and_its_last_failure_is_reported()
    {
        var count = 0;
        await Wait.AssertAsync(() => Assert.Equal(3, ++count));

        var timeout = await Assert.ThrowsAsync<TimeoutException>(() =>
            Wait.AssertAsync(() => Assert.Equal("primary", $"standby {count}"), TimeSpan.Zero)
        );
        Assert.Contains("standby 3", timeout.Message);
    }

    [Fact]
    public Task A_safety_violation_is_not_retried() =>
        Assert.ThrowsAsync<SafetyViolationException>(() =>
            Wait.AssertAsync(() => Task.FromException(new SafetyViolationException("Two owners.")))
        );

    [Fact]
    public async Task Data_that_never_arrives_is_a_safety_violation()
    {
        var violation = await Assert.ThrowsAsync<SafetyViolationException>(() =>
            Wait.ForDataAsync(() => false, "the row", TimeSpan.Zero)
        );
        Assert.Contains("the row", violation.Message);
    }
}
