using Holdfast.Cluster.Fencing;

namespace Holdfast.Cluster.Tests.Fencing;

[Tier(Tier.Quick), Area(Area.Resources)]
public sealed class PowerSwitchTests
{
    [Fact]
    public void A_fence_agent_is_told_everything_on_its_standard_input()
    {
        var power = PowerSwitch.Read("fence_ipmilan ip=10.0.0.7  username=admin ssh_options=-oX=y", out var problem);

        Assert.Null(problem);
        Assert.Equal("fence_ipmilan", power!.Agent);
        Assert.Equal("action=off\nip=10.0.0.7\nusername=admin\nssh_options=-oX=y\npassword=s e=cret\n", power.Request("off", "s e=cret"));
        Assert.Equal("action=status\nip=10.0.0.7\nusername=admin\nssh_options=-oX=y\n", power.Request("status", password: null));
    }

    [Theory]
    [InlineData("", "must begin with a fence agent")]
    [InlineData("reboot", "must begin with a fence agent")]
    [InlineData("fence_", "must begin with a fence agent")]
    [InlineData("/tmp/fence_mine ip=1", "must begin with a fence agent")]
    [InlineData("fence_../../tmp/x ip=1", "must begin with a fence agent")]
    [InlineData("fence_apc ip", "invalid option 'ip'")]
    [InlineData("fence_apc =1", "invalid option '=1'")]
    [InlineData("fence_apc action=on", "must not set an action")]
    [InlineData("fence_apc ip=1 password=x", "set powerPassword instead")]
    [InlineData("fence_apc ip=1 passwd=x", "set powerPassword instead")]
    [InlineData("fence_apc ip=1\npassword=x", "control character")]
    public void What_is_no_power_switch_is_told(string text, string complaint)
    {
        Assert.Null(PowerSwitch.Read(text, out var problem));
        Assert.Contains(complaint, problem, StringComparison.Ordinal);
    }
}
