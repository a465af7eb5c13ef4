using Holdfast.Agent.Features;
using Holdfast.Agent.Operations;
using Holdfast.Agent.Peers;
using Holdfast.Agent.Secrets;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;
using Holdfast.Configuration;
using Holdfast.Contracts.Nodes;
using Holdfast.Leash.Protocol;
using Microsoft.AspNetCore.Http;
using static Holdfast.Hosting.NodeApi;

namespace Holdfast.Agent.Rehearsals;

/// <summary>Starts a role in isolation on a standby node, and freezes the owner's disks for it.</summary>
internal sealed class RehearsalFeature(
    NodeContext node,
    OperationsFeature operations,
    SecretFeature secrets,
    PeerFeature peers
) : IAgentFeature
{
    private readonly RehearsalStage _stage = new(
        node.Local,
        operations.Cluster,
        peers.Client,
        node.Leash,
        node.Options,
        secrets.OpenAsync
    );

    public DiskFreezes Freezes { get; } = new(node.Name, node.Feed, node.Leash, node.Journal, node.Time);

    public Task AdoptAsync(LeashState held, CancellationToken cancellationToken) =>
        RehearsalStage.ClearAsync(node.Leash, held.Units, cancellationToken);

    public void MapEndpoints(NodeRoutes routes)
    {
        routes.Map(RoleApi.Rehearse, RehearseAsync);
        routes.MapPeer(
            "POST /v1/peer/rehearse/{role}",
            () => ApiJson.Default.RehearsalAnswer,
            http => _stage.RunAsync(http.Role(), FreezeOf(http), http.RequestAborted)
        );
        routes.MapPeer("POST /v1/peer/freeze/{role}", http => DoneAsync(http, () => FreezeAsync(http)));
        routes.MapPeer("POST /v1/peer/freeze/{role}/keep", http => DoneAsync(http, () => KeepFrozenAsync(http)));
        routes.MapPeer(
            "POST /v1/peer/thaw/{role}",
            () => PeerJson.Default.PeerThawAnswer,
            http => Freezes.ThawAsync(http.Role())
        );
    }

    /// <summary>How long the owner's writes may block; null when not at all.</summary>
    private static TimeSpan? FreezeOf(HttpContext http) =>
        http.Query("freeze") is not { } text ? null
        : Durations.TryParse(text, out var limit) && limit > TimeSpan.Zero && limit <= RehearsalStage.LongestFreeze
            ? limit
        : throw new HoldfastException(
            ErrorKind.Invalid,
            "rehearsal.freeze",
            $"'{text}' is not a valid freeze duration.",
            $"Give a duration up to {Durations.Format(RehearsalStage.LongestFreeze)}, such as 5s."
        );

    private async Task<RehearsalAnswer> RehearseAsync(HttpContext http)
    {
        var (role, freeze) = (http.Role(), FreezeOf(http));
        var (view, seen) = operations.Cluster.Situation();
        if (!view.Roles.TryGetValue(role, out var spec))
            throw NearestName.NotFound("role", role.Value, view.Roles.Keys.Select(known => known.Value));
        if ((http.Query("on") is { } on ? new NodeName(on) : WhatIf.NextOwner(view, seen, role)) is not { } standby)
            throw new HoldfastException(
                ErrorKind.Conflict,
                "rehearsal.nowhere",
                $"Role {role} has no standby node.",
                $"'holdfast role standby {role}' shows why; choose a node with --on."
            );

        var record = operations.Cluster.FindNode(standby).Value;
        var answer = await (
            peers.ClientFor(record)?.RehearseAsync(record, role, freeze, http.RequestAborted)
            ?? _stage.RunAsync(role, freeze, http.RequestAborted)
        );
        var owner = view.Placements.GetValueOrDefault(role).Value is { IsFree: false } placement
            ? placement.Owner
            : null;
        var (problems, gaps) = await new OwnerComparison(node.Name, peers.Client, view, seen).CompareAsync(
            [spec.Value],
            owner is { } present ? [present, standby] : null,
            http.RequestAborted
        );
        var differences = problems.FindAll(problem => problem.Kind == ServiceProblem.Difference);
        var verdict = RehearsalVerdicts.Of(spec.Value, answer.Resources, differences.Count > 0);
        node.Journal.Add(
            "role.rehearsed",
            $"Role {role} was rehearsed on {standby}, in {answer.StartMs:0} ms: {verdict.Replace('-', ' ')}.",
            role.Value
        );
        return answer with
        {
            Passed = answer.Passed && differences.Count == 0,
            Verdict = verdict,
            Notes = [.. differences.Select(problem => $"{problem.Message} {problem.Hint}"), .. gaps],
        };
    }

    private async Task<string> FreezeAsync(HttpContext http)
    {
        await Freezes.FreezeAsync(
            http.Role(),
            await BodyAsync(http, PeerJson.Default.PeerFreezeRequest),
            http.RequestAborted
        );
        return "The disks are frozen.";
    }

    private async Task<string> KeepFrozenAsync(HttpContext http)
    {
        await Freezes.KeepAsync(http.Role(), http.RequestAborted);
        return "The disks are still frozen.";
    }
}
