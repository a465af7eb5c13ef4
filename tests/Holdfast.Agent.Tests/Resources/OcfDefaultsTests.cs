using Holdfast.Leash.Protocol;

namespace Holdfast.Agent.Tests.Resources;

[Tier(Tier.Quick), Area(Area.Resources)]
public sealed class OcfDefaultsTests
{
    [Theory]
    [InlineData("test:Pool", "", false, false)]
    [InlineData("test:Pool", "fence: operator", true, false)]
    [InlineData("heartbeat:pgsql", "fence: power", true, true)]
    [InlineData("heartbeat:ZFS", "", true, false)]
    [InlineData("heartbeat:LVM-activate", "outside: none", true, false)]
    [InlineData("heartbeat:mdraid", "", true, false)]
    [InlineData("site:Raid1", "", true, false)]
    [InlineData("heartbeat:ZFS", "fence: lease", false, false)]
    [InlineData("heartbeat:Filesystem", "fence: operator, parameters: { directory: /x, fstype: nfs }", true, false)]
    public void Fence_applies_to_every_agent_and_storage_agents_default_to_operator(
        string agent,
        string properties,
        bool isFenced,
        bool byPower
    )
    {
        var role = TestRole.Of($"{{ type: ocf, agent: 'ocf:{agent}', {properties} }}");

        Assert.Equal((isFenced, byPower), (role.NeedsConfirmedEnd, role.FencedByPower));
    }

    [Theory]
    [InlineData("pgsql", "", 120, 120)]
    [InlineData("pgsql", "start-timeout: 7s, stop-timeout: 3m", 7, 180)]
    [InlineData("Dummy", "", 60, 30)] // It advises 20 s.
    [Tier(Tier.Integration), Slow] // It reads the agents of the package resource-agents.
    public async Task Default_timeouts_are_raised_to_the_advice_of_the_agent(
        string agent,
        string properties,
        int start,
        int stop
    )
    {
        await using var leash = new FakeLeash { OnRun = run => new(run.Command[^1] == "monitor" ? 7 : 0, false, "") };
        var role = TestRole.Of($"{{ type: ocf, agent: 'ocf:heartbeat:{agent}', {properties} }}");
        var resource = TestRole.Create(TestRole.Context(role, leash));

        await resource.OnlineAsync(default);
        await resource.OfflineAsync(default);

        RunRequest Run(string action) => leash.Runs.Single(run => run.Command[^1] == action);
        Assert.Equal(TimeSpan.FromSeconds(start), Run("start").Timeout);
        Assert.Equal(TimeSpan.FromSeconds(start), resource.StartTimeout);
        Assert.Equal(TimeSpan.FromSeconds(stop), Run("stop").Timeout);
    }
}
