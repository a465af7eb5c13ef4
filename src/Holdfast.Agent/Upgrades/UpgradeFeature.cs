using Holdfast.Agent.Access;
using Holdfast.Agent.Doctor;
using Holdfast.Agent.Etcd;
using Holdfast.Agent.Features;
using Holdfast.Agent.Leases;
using Holdfast.Agent.Membership;
using Holdfast.Agent.Operations;
using Holdfast.Agent.Peers;
using Holdfast.Cluster.Access;
using Holdfast.Cluster.Leases;
using Holdfast.Cluster.Naming;
using Holdfast.Contracts.Nodes;
using Microsoft.AspNetCore.Http;
using static Holdfast.Hosting.NodeApi;

namespace Holdfast.Agent.Upgrades;

/// <summary>The rolling changes: a new version, timing profile or certificate authority.</summary>
internal sealed class UpgradeFeature(
    NodeContext node,
    EtcdFeature etcd,
    LeaseFeature leases,
    OperationsFeature operations,
    MembershipFeature membership,
    DoctorFeature doctor,
    PeerFeature peers
) : IAgentFeature
{
    public void AddLoops(NodeLoops loops) =>
        loops.Add("version reporting", new BuildKeeper(node.Local, leases.Keeper, node.Journal, node.Time).RunAsync);

    public void MapEndpoints(NodeRoutes routes)
    {
        var (local, member, cluster, journal, time) = (
            node.Local,
            etcd.Member,
            operations.Cluster,
            node.Journal,
            node.Time
        );
        var fleet = new Fleet(local, node.Condition, leases.Keeper, cluster, peers.Client, time);

        var upgrade = new ClusterUpgrade(
            local,
            member,
            cluster,
            peers.Client,
            fleet,
            doctor.Examination,
            journal,
            time
        );
        routes.Map(UpgradeApi.Get, http => StatusAsync(upgrade, http));
        routes.MapProgress(UpgradeApi.Run, (http, report) => UpgradeAsync(upgrade, http, report));
        routes.MapPeer(
            "GET /v1/peer/build",
            () => PeerJson.Default.NodeBuildAnswer,
            _ => Task.FromResult(fleet.BuildHere())
        );
        routes.MapPeer("POST /v1/peer/restart", http => DoneAsync(http, () => RestartAsync(upgrade, http)));

        var authority = new AuthorityReplacement(
            local,
            member,
            cluster,
            peers.Client,
            membership.ClusterKeys,
            membership.MemberTrust,
            fleet,
            journal,
            time
        );
        routes.Map(UpgradeApi.GetAuthority, _ => authority.Status());
        routes.MapProgress(UpgradeApi.ReplaceAuthority, async (http, report) =>
            await authority.RunAsync(report, http.RequestAborted)
        );
        routes.MapPeer("POST /v1/peer/store-trust", http => DoneAsync(http, () => RenewTrustAsync(http)));

        var profile = new ProfileChange(local, member, cluster, peers.Client, fleet, doctor.Timing, journal);
        routes.MapProgress(UpgradeApi.SetProfile, async (http, report) =>
            await profile.RunAsync(Part(http, "profile"), report, http.RequestAborted)
        );
        routes.MapPeer(
            "GET /v1/peer/timing",
            () => PeerJson.Default.IReadOnlyListString,
            http => profile.MisfitsHereAsync(http.Query("profile") ?? "", http.RequestAborted)
        );
        routes.MapPeer("POST /v1/peer/store-profile/{profile}", http => DoneAsync(http, () => UseProfileAsync(http)));
    }

    private static async Task<UpgradeStatus> StatusAsync(ClusterUpgrade upgrade, HttpContext http) =>
        await upgrade.StatusAsync(http.RequestAborted) with
        {
            Blockers =
                Booleans.Parse(http.Query("blockers")) is true && Caller.Of(http).Level == AccessLevel.Admin
                    ? await upgrade.FindBlockersAsync(http.RequestAborted)
                    : null,
        };

    private async Task<string?> UpgradeAsync(ClusterUpgrade upgrade, HttpContext http, Func<string, Task> report)
    {
        NodeName? only = http.Query("node") is { } name ? new NodeName(name) : null;
        var result = await upgrade.RunAsync(
            only,
            Booleans.Parse(http.Query("finish")) is true,
            http.Query("keepOpen")?.Split(',', StringSplitOptions.RemoveEmptyEntries) ?? [],
            report,
            http.RequestAborted
        );
        if (result is null)
            RestartAfterResponse(http);
        return result;
    }

    private Task<string> RestartAsync(ClusterUpgrade upgrade, HttpContext http)
    {
        upgrade.RequireEmpty();
        RestartAfterResponse(http);
        return Task.FromResult("The node is restarting.");
    }

    private async Task<string> RenewTrustAsync(HttpContext http)
    {
        await membership.MemberTrust.RenewAsync(http.RequestAborted);
        return "The etcd member trusts the same certificate authorities as its node.";
    }

    private async Task<string> UseProfileAsync(HttpContext http)
    {
        await etcd.Member.UseProfileAsync(TimingProfile.Find(Part(http, "profile")), http.RequestAborted);
        return "The etcd member uses the requested timing profile.";
    }

    /// <summary>Ends the leash, whose supervisor then starts the installed version.</summary>
    private void RestartAfterResponse(HttpContext http) =>
        http.Response.OnCompleted(() => node.Leash.EndAsync(CancellationToken.None));
}
