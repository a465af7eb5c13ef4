using System.Collections.Immutable;
using Holdfast.Contracts.Policies;
using Holdfast.Hosting;
using Holdfast.Management.Compliance;
using Holdfast.Management.People;
using Holdfast.Management.Policies;
using static Holdfast.Management.Api.ListQueries;

namespace Holdfast.Management.Api;

/// <summary>Policies, and what is protected by them.</summary>
internal sealed class PolicyOperations(PolicyDesk desk, PolicyStatusService statuses, ComplianceWatch compliance,
    PolicyRunner runner, PolicyProbe probe, Histories.RetentionPreviews retention)
{
    /// <summary>Every one of them.</summary>
    public IEnumerable<Operation> All() =>
    [
        PolicyApi.List.HandledBy((_, _) => Task.FromResult<ImmutableArray<Policy>>([.. desk.All.OrderBy(policy => policy.Name, StringComparer.Ordinal).Select(PolicyDesk.Numbered)])),
        PolicyApi.ListStatus.HandledBy((http, _) => statuses.ListAsync(http.RequestAborted)),
        PolicyApi.Get.HandledBy((http, _) => Task.FromResult(PolicyDesk.Numbered(desk.Require(NodeApi.Part(http, "name"))))),
        PolicyApi.Put.HandledBy(async (http, by, policy) =>
        {
            var stop = http.RequestAborted;
            var batch = await desk.PlanAsync(policy, stop);
            await RequireUsableLogsAsync(batch, named: false, by, stop);
            var effects = await retention.OfBatchAsync(batch, stop);
            return effects.AddTo(await desk.PutAsync(NodeApi.Part(http, "name"), policy, by, stop));
        }),
        PolicyApi.Preview.HandledBy(async (http, by, policy) =>
        {
            var planned = await desk.PlanAsync(policy, http.RequestAborted);
            var batch = await probe.CheckNewLogsAsync(planned, by, http.RequestAborted);
            var effects = retention.OfBatchAsync(batch, http.RequestAborted);
            var preview = await probe.AnnotateAsync(batch.Previews[0], batch.Policies[0], by, http.RequestAborted);
            return (await effects).AddTo(preview);
        }),
        // An empty item, as from an unset variable, must not select all of them.
        PolicyApi.Run.HandledBy((http, by) =>
            runner.RunAsync(NodeApi.Part(http, "name"), http.Request.Query["item"], by, http.RequestAborted)),
        PolicyApi.Apply.HandledBy(async (http, by, yaml) =>
        {
            var stop = http.RequestAborted;
            var batch = await desk.BatchAsync(yaml, stop);
            await RequireUsableLogsAsync(batch, named: true, by, stop);
            var effects = await retention.OfBatchAsync(batch, stop);
            return effects.AddTo(Booleans.Parse(http.Request.Query["dryRun"]) is true
                ? await probe.AnnotateAsync(await desk.WouldApplyAsync(yaml, by.Caller, stop), yaml, by, stop)
                : await desk.ApplyAsync(yaml, by, stop));
        }),
        PolicyApi.ListItems.HandledBy((http, _) => Task.FromResult<ImmutableArray<ThingCompliance>>(
            [.. compliance.Things.Where(thing => (Text(http, "state") is not { } state || thing.State.ToString().Equals(state, StringComparison.OrdinalIgnoreCase)) && (Text(http, "policy") is not { } policy || thing.Policy == policy))])),
    ];

    private async Task RequireUsableLogsAsync(PolicyBatch? batch, bool named, Person by, CancellationToken stop)
    {
        if (batch is not null && batch.Previews.All(preview => preview.Problems.IsEmpty))
            (await probe.CheckNewLogsAsync(batch, by, stop)).ThrowIfInvalid(named);
    }
}
