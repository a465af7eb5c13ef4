using Holdfast.Agent.Declarations;
using Holdfast.Cluster.Jobs;
using Holdfast.Contracts.Nodes;
using Holdfast.Management.Feed;
using Holdfast.Management.Hosting;
using Holdfast.Management.Link;
using Holdfast.Management.Tests.Reports;
using Holdfast.Management.Tests.Service;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Holdfast.Management.Tests.Feed;

[Tier(Tier.Integration), Area(Area.Management), Slow]
public sealed class FeedTests(DevService dev) : IClassFixture<DevService>
{
    private static readonly DeclarationSchema Schema = new((_, _) => []);

    private string AgentSocket => Path.Join(dev.State, "agent.sock");

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_view_follows_a_job_from_its_declaration_to_its_deletion(bool hasFeed)
    {
        using var folder = new TempDirectory();
        var olderSocket = Path.Join(folder.Path, "older.sock");
        await using var older = await HideFeedAsync(olderSocket);
        using var agent = new AgentLink(hasFeed ? AgentSocket : olderSocket);
        using var stop = new CancellationTokenSource();
        var (clock, follower) = (new AgentClock(TimeProvider.System), new ClusterFollower(TimeProvider.System));
        var reader = new FeedReader(agent, follower, Schema, clock, () => { }, NullLogger<FeedReader>.Instance);
        var reading = reader.RunAsync(stop.Token);
        await Wait.AssertAsync(() => Assert.NotNull(follower.View));

        await dev.DeclareAsync(
            $"{{ kind: Job, name: probe, run: command, user: {Environment.UserName}, command: [/bin/true] }}"
        );
        await dev.RunAsync(0, ["job", "run", "probe", "--wait"]);
        await Wait.AssertAsync(() =>
        {
            var view = follower.View!;
            Assert.Contains(view.Roles.Specs, role => role.Name.Value == "probe");
            Assert.Contains(view.Status.Roles, role => role.Name == "probe");
            Assert.Equal(JobState.Completed, Assert.Single(view.Jobs.GetValueOrDefault("probe")?.Runs ?? []).State);
        });
        Assert.Empty(await new AgentQueries(agent).SuccessorsAsync(["probe", "gone"], default));

        await dev.RunAsync(0, ["role", "delete", "probe", "--yes"]);
        await Wait.AssertAsync(() =>
        {
            Assert.DoesNotContain(follower.View!.Roles.Specs, role => role.Name.Value == "probe");
            Assert.False(follower.View.Jobs.ContainsKey("probe"));
        });
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => reading);
    }

    [Fact]
    public async Task No_rule_judges_by_a_view_that_the_agent_has_not_confirmed()
    {
        using var agent = new AgentLink(AgentSocket);
        var time = new StillClock(DateTimeOffset.UnixEpoch);
        var follower = new ClusterFollower(time);
        follower.Publish(FeedView.Of(await agent.FollowAsync(FeedApi.Follow, default).FirstAsync(), new(Schema)));
        Assert.Same(follower.View, follower.RequireCurrent());

        time.Step = ClusterFollower.StaleAfter;

        Assert.Equal("agent.not-running", Assert.Throws<HoldfastException>(follower.RequireCurrent).Code);
    }

    /// <summary>Serves the real agent without the routes that released agents lack.</summary>
    private async Task<WebApplication> HideFeedAsync(string socket)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(server => server.ListenUnixSocket(socket));
        var proxy = builder.Build();
        proxy.Run(async http =>
        {
            if (http.Request.Path.Value is "/v1/feed" or "/v1/declarations" or "/v1/successors")
            {
                http.Response.StatusCode = StatusCodes.Status404NotFound;
                return;
            }

            using var agent = dev.OnSocket("agent.sock");
            using var answer = await agent.GetAsync($"{http.Request.Path}{http.Request.QueryString}");
            http.Response.StatusCode = (int)answer.StatusCode;
            await answer.Content.CopyToAsync(http.Response.Body);
        });
        await proxy.StartAsync();
        return proxy;
    }
}
