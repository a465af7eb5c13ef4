using Holdfast.Agent.Etcd;

namespace Holdfast.Agent.Tests.Etcd;

[Tier(Tier.Integration), Area(Area.Membership)]
public sealed class TimerSlackTests
{
    [RootFact]
    public void The_kernel_has_the_slack_and_a_missing_process_is_no_error()
    {
        using var process = TestProcess.Start("sleep", "infinity");

        Assert.True(TimerSlack.TrySet(process.Id, TimeSpan.FromMilliseconds(1)));
        Assert.Equal("1000000\n", File.ReadAllText($"/proc/{process.Id}/timerslack_ns"));
        Assert.False(TimerSlack.TrySet(int.MaxValue, TimeSpan.FromMilliseconds(1)));
    }
}
