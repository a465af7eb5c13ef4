using Holdfast.Agent.Features;
using Holdfast.Agent.Operations;
using Holdfast.Cluster.Planning;
using Holdfast.Contracts.Nodes;
using Microsoft.AspNetCore.Http;

namespace Holdfast.Agent.Status;

/// <summary>The planner's answers to what would happen.</summary>
internal sealed class ForecastQueries(ClusterOperations operations, SingleFailures singleFailures)
{
    public void Map(NodeRoutes routes)
    {
        routes.Map(ClusterApi.WhatIf, WhatIf);
        routes.Map(ClusterApi.ListFailures, FailuresAsync);
        routes.Map(NodesApi.CanReboot, CanReboot);
    }

    private WhatIfAnswer WhatIf(HttpContext http)
    {
        var (view, seen) = operations.Situation();
        var down = (http.Query("down") ?? "").Split(
            ',',
            StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries
        );
        return Outlooks.Lost(view, seen, down);
    }

    private async Task<IReadOnlyList<FailureOutlook>> FailuresAsync(HttpContext http)
    {
        if (Booleans.Parse(http.Query("pairs")) is false)
            return await singleFailures.LookAsync(operations.Situation, http.RequestAborted);
        var (view, seen) = operations.Situation();
        return Outlooks.Failures(view, seen, pairs: true);
    }

    private RebootAnswer CanReboot(HttpContext http)
    {
        var (view, seen) = operations.Situation();
        return Outlooks.Reboot(view, seen, http.Node());
    }
}
