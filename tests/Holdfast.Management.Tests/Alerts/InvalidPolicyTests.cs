using Holdfast.Contracts.Policies;
using Holdfast.Management.Alerts.Sources;

namespace Holdfast.Management.Tests.Alerts;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class InvalidPolicyTests
{
    private static readonly PolicyProblem Problem = new("things[0].node", "there is no node 'c'.");
    private static readonly Policy Gold = new()
    {
        Name = "gold",
        Vaults = ["office"],
        Things = [],
        Schedule = new() { When = "on-demand" },
    };

    private readonly InvalidPolicies _policies = new();

    [Fact]
    public void Only_a_policy_that_stays_invalid_raises_an_alert()
    {
        Assert.Empty(_policies.Observe([(Gold, Problem)], [], TimeSpan.Zero));
        var signal = Assert.Single(_policies.Observe([(Gold, Problem)], [], InvalidPolicies.Patience));
        Assert.Contains("there is no node 'c'", signal.Because);

        Assert.Empty(_policies.Observe([(Gold, null)], [signal.Subject], InvalidPolicies.Patience * 2));
        Assert.Empty(_policies.Observe([(Gold, Problem)], [], InvalidPolicies.Patience * 3));
    }

    [Fact]
    public void A_restart_keeps_the_alert_open_and_a_suspension_closes_it()
    {
        Assert.Single(_policies.Observe([(Gold, Problem)], ["policy:gold"], TimeSpan.Zero));
        Assert.Empty(_policies.Observe([(Gold with { Suspended = true }, Problem)], ["policy:gold"], TimeSpan.Zero));
    }
}
