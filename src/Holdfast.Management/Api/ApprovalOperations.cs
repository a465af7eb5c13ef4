using Holdfast.Contracts.Approvals;
using Holdfast.Contracts.Settings;
using Holdfast.Hosting;
using Holdfast.Management.Approvals;
using Holdfast.Management.People;
using static Holdfast.Management.Api.ListQueries;

namespace Holdfast.Management.Api;

/// <summary>What waits for a second person.</summary>
internal sealed class ApprovalOperations(ApprovalDesk desk, Func<SecondPersonSettings> settings, TimeProvider time)
{
    /// <summary>Every one of them.</summary>
    public IEnumerable<Operation> All() =>
    [
        ApprovalApi.ListActs.HandledBy((_, _) => Task.FromResult<IReadOnlyList<ActInfo>>(
            [.. DestructiveActs.All.Select(act => new ActInfo(act.Name, act.Sentence, act.NeedsApproval(settings()), act.GuardsItself))])),
        ApprovalApi.List.HandledBy((http, by) => Task.FromResult<IReadOnlyList<ApprovalInfo>>(
            [.. desk.All.Select(approval => Info(approval, by)).Where(approval => Text(http, "state") is not { } state || approval.State.ToString().Equals(state, StringComparison.OrdinalIgnoreCase))])),
        ApprovalApi.Get.HandledBy((http, by) =>
        {
            var approval = desk.Require(NodeApi.Part(http, "id"));
            var body = approval.Request.Body;
            return Task.FromResult(new ApprovalDetail(Info(approval, by), body.Length > 0 ? approval.Request.Text() : null, body.Length));
        }),
        ApprovalApi.Approve.HandledBy(async (http, by, answer) =>
            Done(await desk.ApproveAsync(NodeApi.Part(http, "id"), by, answer.Digest, http.RequestAborted), by)),
        ApprovalApi.Reject.HandledBy(async (http, by, refusal) =>
            Done(await desk.RefuseAsync(NodeApi.Part(http, "id"), by, refusal.Reason, http.RequestAborted), by)),
    ];

    /// <summary>An approval as somebody is told of it.</summary>
    internal static ApprovalInfo InfoOf(Approval approval, Person by, DateTimeOffset now) => new(
        approval.Id, approval.Act, approval.What, approval.Request.Method, approval.Request.Path + approval.Request.Query, approval.Digest, approval.AskedBy, approval.At, approval.Expires, approval.Reason,
        approval.StateAt(now), by.Is(approval.Principal), approval.DecidedBy, approval.DecidedAt, approval.Outcome);

    private ApprovalInfo Info(Approval approval, Person by) => InfoOf(approval, by, time.GetUtcNow());

    private ApprovalDone Done(Approval approval, Person by) => new(approval.Outcome ?? "The request is running.", Info(approval, by));
}
