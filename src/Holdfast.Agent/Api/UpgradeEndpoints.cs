using Holdfast.Agent.Hosting;
using Holdfast.Agent.Upgrades;
using Holdfast.Cluster.Leases;
using Holdfast.Cluster.Naming;
using Holdfast.Contracts.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using static Holdfast.Contracts.Http.NodeApi;

namespace Holdfast.Agent.Api;

/// <summary>Changes of the whole cluster that go from node to node.</summary>
internal sealed class UpgradeEndpoints(AgentHost host, TimeProvider time)
{
    private readonly Fleet _fleet = new(host, time);

    private ClusterUpgrade Upgrade => new(host, _fleet, time);

    private AuthorityReplacement Authority => new(host, _fleet, time);

    /// <summary>Maps what people ask.</summary>
    public void Map(IEndpointRouteBuilder app)
    {
        app.MapGet("/v1/upgrade", http => AnswerAsync(http, ApiJson.Default.UpgradeStatus, () => Upgrade.StatusAsync(http.RequestAborted)));
        app.MapPost("/v1/upgrade", http => ProgressAsync(http, async tell =>
        {
            var only = (string?)http.Request.Query["node"] is { Length: > 0 } node ? new NodeName(node) : (NodeName?)null;
            var result = await Upgrade.RunAsync(only, Booleans.Parse(http.Request.Query["finish"]) is true, tell, http.RequestAborted);
            if (result is null) RestartAfter(http);
            return result;
        }));
        app.MapGet("/v1/authority", http => AnswerAsync(http, ApiJson.Default.AuthorityStatus, () => Task.FromResult(Authority.Status())));
        app.MapPost("/v1/authority/replace", http => ProgressAsync(http, async tell => await Authority.RunAsync(tell, http.RequestAborted)));
        app.MapPost("/v1/profile/{profile}", http => ProgressAsync(http, async tell => await new ProfileChange(host, _fleet, time).RunAsync(Part(http, "profile"), tell, http.RequestAborted)));
    }

    /// <summary>Maps what nodes ask of each other.</summary>
    public void MapBetweenNodes(IEndpointRouteBuilder app)
    {
        app.MapGet("/v1/peer/build", http => AnswerAsync(http, PeerJson.Default.NodeBuildAnswer, () => Task.FromResult(_fleet.BuildHere())));
        app.MapGet("/v1/peer/timing", http => AnswerAsync(http, PeerJson.Default.IReadOnlyListString, () => new ProfileChange(host, _fleet, time).MisfitsHereAsync((string?)http.Request.Query["profile"] ?? "", http.RequestAborted)));
        app.MapPost("/v1/peer/store-profile/{profile}", http => DoneAsync(http, async () =>
        {
            await host.RequireRuntime().UseStoreProfileAsync(TimingProfile.Find(Part(http, "profile")), http.RequestAborted);
            return "The etcd member uses the requested timing profile.";
        }));
        app.MapPost("/v1/peer/store-trust", http => DoneAsync(http, async () =>
        {
            await host.RequireRuntime().MemberTrust.RenewAsync(http.RequestAborted);
            return "The etcd member trusts the same certificate authorities as its node.";
        }));
        app.MapPost("/v1/peer/restart", http => DoneAsync(http, () =>
        {
            Upgrade.RequireEmpty();
            RestartAfter(http);
            return Task.FromResult("The node is restarting.");
        }));
    }

    /// <summary>Ends this node's processes once the answer is out; whoever supervises the leash starts what is installed.</summary>
    private void RestartAfter(HttpContext http)
    {
        var leash = host.RequireRuntime().Leash;
        http.Response.OnCompleted(() => leash.EndAsync(CancellationToken.None));
    }
}
