using Holdfast.Agent.Deployment;
using Holdfast.Linux.Processes;

namespace Holdfast.Cli.Tests;

[Tier(Tier.Quick), Area(Area.Membership)]
public sealed class DeployPrerequisitesTests
{
    [Fact]
    public void A_deployment_checks_everything_that_a_node_requires() =>
        Assert.All(Prerequisite.All.Where(item => item.Need is Need.Always or Need.OnHosts), item =>
            Assert.Equal(item.Package, HostChecks.Prerequisites.GetValueOrDefault(item.Name))
        );
}
