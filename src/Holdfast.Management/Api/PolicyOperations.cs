using System.Collections.Immutable;
using Holdfast.Contracts.Policies;
using Holdfast.Hosting;
using Holdfast.Management.Compliance;
using Holdfast.Management.Policies;
using static Holdfast.Management.Api.ListQueries;

namespace Holdfast.Management.Api;

/// <summary>Policies, and what is protected by them.</summary>
internal sealed class PolicyOperations(PolicyDesk desk, PolicyStatusService statuses, ComplianceWatch compliance,
    PolicyRunner runner, PolicyProbe probe)
{
    /// <summary>Every one of them.</summary>
    public IEnumerable<Operation> All() =>
    [
        PolicyApi.List.HandledBy((_, _) => Task.FromResult<ImmutableArray<Policy>>([.. desk.All.OrderBy(policy => policy.Name, StringComparer.Ordinal).Select(PolicyDesk.Numbered)])),
        PolicyApi.ListStatus.HandledBy((http, _) => statuses.ListAsync(http.RequestAborted)),
        PolicyApi.Get.HandledBy((http, _) => Task.FromResult(PolicyDesk.Numbered(desk.Require(NodeApi.Part(http, "name"))))),
        PolicyApi.Put.HandledBy((http, by, policy) =>
            desk.PutAsync(NodeApi.Part(http, "name"), policy, by, http.RequestAborted)),
        PolicyApi.Delete.HandledBy(async (http, by) =>
        {
            await desk.RemoveAsync(NodeApi.Part(http, "name"), by, http.RequestAborted);
            return $"Policy {NodeApi.Part(http, "name")} and its jobs deleted. Its snapshots are kept.";
        }),
        PolicyApi.Preview.HandledBy(async (http, by, policy) => await probe.AnnotateAsync(
            await desk.PreviewAsync(policy, http.RequestAborted), policy, by, http.RequestAborted)),
        // An empty item, as from an unset variable, must not select all of them.
        PolicyApi.Run.HandledBy((http, by) =>
            runner.RunAsync(NodeApi.Part(http, "name"), http.Request.Query["item"], by, http.RequestAborted)),
        PolicyApi.Apply.HandledBy(async (http, by, yaml) => Booleans.Parse(http.Request.Query["dryRun"]) is true
            ? await probe.AnnotateAsync(
                await desk.WouldApplyAsync(yaml, by.Caller, http.RequestAborted), yaml, by, http.RequestAborted)
            : await desk.ApplyAsync(yaml, by, http.RequestAborted)),
        PolicyApi.ListItems.HandledBy((http, _) => Task.FromResult<ImmutableArray<ThingCompliance>>(
            [.. compliance.Things.Where(thing => (Text(http, "state") is not { } state || thing.State.ToString().Equals(state, StringComparison.OrdinalIgnoreCase)) && (Text(http, "policy") is not { } policy || thing.Policy == policy))])),
    ];
}
