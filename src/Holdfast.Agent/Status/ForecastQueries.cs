using Holdfast.Agent.Etcd;
using Holdfast.Agent.Features;
using Holdfast.Agent.Operations;
using Holdfast.Cluster.Planning;
using Holdfast.Contracts.Nodes;
using Microsoft.AspNetCore.Http;

namespace Holdfast.Agent.Status;

/// <summary>The planner's answers to what would happen.</summary>
internal sealed class ForecastQueries(ClusterOperations operations, SingleFailures singleFailures, VoterSurvey voters)
{
    public void Map(NodeRoutes routes)
    {
        routes.Map(ClusterApi.WhatIf, WhatIfAsync);
        routes.Map(ClusterApi.ListFailures, FailuresAsync);
        routes.Map(NodesApi.CanReboot, CanRebootAsync);
    }

    private async Task<WhatIfAnswer> WhatIfAsync(HttpContext http)
    {
        var (view, seen) = Situation(await voters.AskAsync(http.RequestAborted));
        var down = (http.Query("down") ?? "").Split(
            ',',
            StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries
        );
        return Outlooks.Lost(view, seen, down);
    }

    private async Task<IReadOnlyList<FailureOutlook>> FailuresAsync(HttpContext http)
    {
        var observed = await voters.RecentAsync(http.RequestAborted);
        if (Booleans.Parse(http.Query("pairs")) is false)
            return await singleFailures.LookAsync(() => Situation(observed), http.RequestAborted);
        var (view, seen) = Situation(observed);
        return Outlooks.Failures(view, seen, pairs: true);
    }

    private async Task<RebootAnswer> CanRebootAsync(HttpContext http)
    {
        var (view, seen) = Situation(await voters.AskAsync(http.RequestAborted));
        return Outlooks.Reboot(view, seen, http.Node());
    }

    private (ClusterView View, Observations Seen) Situation(ObservedVoters? observed)
    {
        var (view, seen) = operations.Situation();
        return (view with { ObservedVoters = observed }, seen);
    }
}
