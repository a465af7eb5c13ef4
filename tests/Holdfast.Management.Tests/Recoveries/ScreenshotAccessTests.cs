using Holdfast.Agent.Access;
using Holdfast.Agent.Status;
using Holdfast.Cluster.Access;
using Holdfast.Contracts.Nodes;
using Microsoft.AspNetCore.Http;

namespace Holdfast.Management.Tests.Recoveries;

[Tier(Tier.Quick), Area(Area.Instant)]
public sealed class ScreenshotAccessTests
{
    [Theory]
    [InlineData(AccessLevel.Viewer, false)]
    [InlineData(AccessLevel.Operator, false)]
    [InlineData(AccessLevel.Admin, true)]
    public void Only_an_administrator_gets_the_screenshot_of_a_journal_entry(AccessLevel level, bool isShown)
    {
        var http = new DefaultHttpContext();
        http.Features.Set(new Caller("user", "socket", level, []));
        var entry = new ClusterEvent(default, 0, "a", "job.ended", null, null, null, "Booted.", null)
        {
            Data = new(new RunEntry("verify", new("proof", null, null, [], []), null!, "4f2a9c1e", [1, 2, 3])),
        };

        var run = EventQueries.Redact(http, entry).Data!.Run!;

        Assert.Equal(("4f2a9c1e", isShown), (run.Proved, run.Screenshot is not null));
    }
}
