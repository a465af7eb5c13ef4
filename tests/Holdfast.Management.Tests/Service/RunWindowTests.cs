namespace Holdfast.Management.Tests.Service;

[Tier(Tier.Integration), Area(Area.Management), Slow]
public sealed class RunWindowTests(DevService dev) : IClassFixture<DevService>
{
    [Fact]
    public async Task A_run_that_is_requested_outside_the_window_says_that_it_waits()
    {
        var hour = TimeProvider.System.GetUtcNow().AddHours(6).Hour;
        var window = $"window: '{hour:00}:00-{hour:00}:30'";
        await dev.RunAsync(
            0,
            ["apply", "-f", "-"],
            $"{{ kind: Job, name: j, command: [/bin/true], run: command, {window} }}"
        );

        Assert.Contains("warning: The run waits until", await dev.RunAsync(0, ["job", "run", "j"]));
    }
}
