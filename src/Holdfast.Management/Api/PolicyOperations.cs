using System.Collections.Immutable;
using Holdfast.Cluster.Access;
using Holdfast.Contracts.Http;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Compliance;
using Holdfast.Management.Policies;
using static Holdfast.Management.Api.Answering;
using static Holdfast.Management.Api.ListQueries;

namespace Holdfast.Management.Api;

/// <summary>Policies, and what is protected by them.</summary>
internal sealed class PolicyOperations(PolicyDesk desk, ComplianceWatch compliance)
{
    /// <summary>Every one of them.</summary>
    public IEnumerable<Operation> All() =>
    [
        Get("/policies", AccessLevel.Viewer, "Lists backup policies.", PolicyJson.Default.ImmutableArrayPolicy, (_, _) => Task.FromResult<ImmutableArray<Policy>>([.. desk.All.OrderBy(policy => policy.Name, StringComparer.Ordinal).Select(PolicyDesk.Numbered)])),
        Get("/policies/{name}", AccessLevel.Viewer, "Returns a backup policy.", PolicyJson.Default.Policy, (http, _) => Task.FromResult(PolicyDesk.Numbered(desk.Require(NodeApi.Part(http, "name"))))),
        Send("PUT", "/policies/{name}", AccessLevel.Admin, "Creates or replaces a policy and updates its jobs.", PolicyJson.Default.Policy, PolicyJson.Default.PolicyPreview, (http, by, policy) =>
            desk.PutAsync(NodeApi.Part(http, "name"), policy, by, http.RequestAborted)),
        Act("DELETE", "/policies/{name}", AccessLevel.Admin, "Deletes a policy and its jobs. Snapshots are kept.", async (http, by) =>
        {
            await desk.RemoveAsync(NodeApi.Part(http, "name"), by, http.RequestAborted);
            return $"Policy {NodeApi.Part(http, "name")} and its jobs deleted. Its snapshots are kept.";
        }),
        Send("POST", "/policies/{name}/preview", AccessLevel.Operator, "Validates a policy and previews the changes to its jobs.", PolicyJson.Default.Policy, PolicyJson.Default.PolicyPreview, (http, _, policy) =>
            desk.PreviewAsync(policy, http.RequestAborted)),
        new("POST", "/apply", AccessRules.Needed("POST", "/v1/apply"), "Applies a configuration of roles, jobs, calendars and policies atomically.", (http, by) =>
            NodeApi.AnswerAsync(http, ApiJson.Default.ApplyResponse, async () =>
            {
                var yaml = await NodeApi.TextAsync(http);
                return Booleans.Parse(http.Request.Query["dryRun"]) is true ? await desk.WouldApplyAsync(yaml, by.Caller, http.RequestAborted) : await desk.ApplyAsync(yaml, by, http.RequestAborted);
            }))
            { TextBody = "application/yaml", Answer = ApiJson.Default.ApplyResponse, Query = new Dictionary<string, string> { ["dryRun"] = "Set to true to preview the changes without applying them." } },
        Get("/things", AccessLevel.Viewer, "Lists protected items and their RPO, RTO and verification status.", ComplianceJson.Default.ImmutableArrayThingCompliance, (http, _) => Task.FromResult<ImmutableArray<ThingCompliance>>(
            [.. compliance.Things.Where(thing => (Text(http, "state") is not { } state || thing.State.ToString().Equals(state, StringComparison.OrdinalIgnoreCase)) && (Text(http, "policy") is not { } policy || thing.Policy == policy))]))
            with { Query = new Dictionary<string, string> { ["state"] = "met, broken or unknown.", ["policy"] = "Filter by policy." } },
    ];
}
