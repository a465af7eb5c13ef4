using Holdfast.Agent.Hosting;
using Holdfast.Agent.Operations;
using Holdfast.Agent.Rehearsals;
using Holdfast.Cluster;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Contracts.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using static Holdfast.Contracts.Http.NodeApi;

namespace Holdfast.Agent.Api;

/// <summary>Questions about what would happen: the planner's own answers, from a state that is not there.</summary>
internal sealed class AnswerEndpoints(AgentHost host)
{
    /// <summary>Maps the endpoints.</summary>
    public void Map(IEndpointRouteBuilder app)
    {
        app.MapGet("/v1/what-if", http => AnswerAsync(http, ApiJson.Default.WhatIfAnswer, () =>
        {
            var (view, seen) = host.RequireRuntime().Operations.Situation();
            return Task.FromResult(Outlooks.Lost(view, seen, ((string?)http.Request.Query["down"] ?? "").Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)));
        }));
        app.MapGet("/v1/failures", http => AnswerAsync(http, ApiJson.Default.IReadOnlyListFailureOutlook, async () =>
        {
            var operations = host.RequireRuntime().Operations;
            if (Booleans.Parse(http.Request.Query["pairs"]) is false) return await host.SingleFailures.LookAsync(operations.Situation, http.RequestAborted);
            var (view, seen) = operations.Situation();
            return Outlooks.Failures(view, seen, pairs: true);
        }));
        app.MapPost("/v1/roles/{role}/rehearse", http => AnswerAsync(http, ApiJson.Default.RehearsalAnswer, () => RehearseAsync(new RoleName(Part(http, "role")), http.Request.Query["on"], FreezeOf(http), http.RequestAborted)));
        app.MapGet("/v1/doctor", http => AnswerAsync(http, ApiJson.Default.DoctorReport, () => host.Examination.OfClusterAsync(http.RequestAborted)));
        app.MapGet("/v1/nodes/{node}/reboot", http => AnswerAsync(http, ApiJson.Default.RebootAnswer, () =>
        {
            var (view, seen) = host.RequireRuntime().Operations.Situation();
            return Task.FromResult(Outlooks.Reboot(view, seen, new NodeName(Part(http, "node"))));
        }));
    }

    /// <summary>How long a rehearsal may have the owner's writers wait; null when not at all.</summary>
    /// <exception cref="HoldfastException">Code <c>rehearsal.freeze</c>.</exception>
    public static TimeSpan? FreezeOf(HttpContext http)
    {
        if ((string?)http.Request.Query["freeze"] is not { Length: > 0 } text) return null;
        return Durations.TryParse(text, out var limit) && limit > TimeSpan.Zero && limit <= RehearsalStage.LongestFreeze ? limit
            : throw new HoldfastException(ErrorKind.Invalid, "rehearsal.freeze", $"'{text}' is not a valid freeze duration.", $"Give a duration up to {Durations.Format(RehearsalStage.LongestFreeze)}, such as 5s.");
    }

    private async Task<RehearsalAnswer> RehearseAsync(RoleName role, string? on, TimeSpan? freeze, CancellationToken cancellationToken)
    {
        var runtime = host.RequireRuntime();
        var (view, seen) = runtime.Operations.Situation();
        _ = StatusReport.Role(runtime, view, seen, role);
        var name = string.IsNullOrEmpty(on) ? WhatIf.NextOwner(view, seen, role) : new NodeName(on);
        if (name is not { } node) throw new HoldfastException(ErrorKind.Conflict, "rehearsal.nowhere", $"Role {role} has no standby node.", $"'holdfast role standby {role}' shows why; choose a node with --on.");
        var record = runtime.Operations.FindNode(node).Value;
        var answer = node == runtime.Node || runtime.Peers is not { } peers ? await runtime.Stage.RunAsync(role, freeze, cancellationToken) : await peers.RehearseAsync(record, role, freeze, cancellationToken);
        host.Journal.Add("role.rehearsed", $"Role {role} was rehearsed on {node}: {(answer.Passed ? answer.Whole ? "everything" : "all tested resources" : "not all resources")} came online, in {answer.StartMs:0} ms.", role.Value);
        return answer;
    }
}
