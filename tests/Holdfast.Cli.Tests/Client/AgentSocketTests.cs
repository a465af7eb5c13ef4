using Holdfast.Contracts.Client;

namespace Holdfast.Cli.Tests.Client;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class AgentSocketTests
{
    [Theory]
    [InlineData("20260101T040000Z", "/run/holdfast")]
    [InlineData("/run/other", "/run/other")]
    public void A_command_job_does_not_take_the_ID_of_its_run_for_a_directory(string variable, string expected)
    {
        Dictionary<string, string> environment = new() { ["HOLDFAST_RUN"] = variable, ["HOLDFAST_ATTEMPT"] = "1" };

        Assert.Equal(expected, AgentSocket.Find(null, environment.GetValueOrDefault).RunDirectory);
    }
}
